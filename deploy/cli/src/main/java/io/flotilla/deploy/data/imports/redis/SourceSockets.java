package io.flotilla.deploy.data.imports.redis;

import com.google.common.net.HostAndPort;
import io.flotilla.base.text.Reasons;
import io.flotilla.base.tls.Pem;
import io.flotilla.base.tls.TlsFileException;
import io.flotilla.deploy.command.CommandFailure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.util.IOUtils;

/** Opens the sockets for Jedis, whose own options for TLS take no PEM files. */
record SourceSockets(Optional<SSLContext> tls, Duration timeout) {
  static SSLContext context(Optional<Path> ca, Optional<Path> cert, Optional<Path> key) {
    try {
      char[] noPassword = {};
      KeyStore own = KeyStore.getInstance(KeyStore.getDefaultType());
      own.load(null, null);
      if (key.isPresent()) {
        X509Certificate[] chain =
            Pem.certificates(cert.orElseThrow()).toArray(X509Certificate[]::new);
        own.setKeyEntry("own", Pem.key(key.get()), noPassword, chain);
      }
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(own, noPassword);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          keys.getKeyManagers(),
          ca.isPresent() ? new TrustManager[] {Pem.trustIn(Pem.certificates(ca.get()))} : null,
          null);
      return context;
    } catch (TlsFileException | GeneralSecurityException | IOException unusable) {
      throw CommandFailure.usage("TLS for Redis: %s", Reasons.of(unusable));
    }
  }

  /**
   * A hosted cluster announces IP addresses, and its certificate has only the name that the user
   * gave. Other clusters have a certificate for each node. So either name is accepted.
   */
  Socket open(HostAndPort address, String givenHost) {
    try {
      return openAs(address, givenHost);
    } catch (JedisConnectionException failure) {
      if (failure.getCause() instanceof SSLHandshakeException
          && !givenHost.equals(address.getHost())) {
        return openAs(address, address.getHost());
      }
      throw failure;
    }
  }

  private Socket openAs(HostAndPort address, String certifiedHost) {
    Socket plain = new Socket();
    try {
      plain.setTcpNoDelay(true);
      plain.setSoTimeout((int) timeout.toMillis());
      plain.connect(
          new InetSocketAddress(address.getHost(), address.getPort()), plain.getSoTimeout());
      if (tls.isEmpty()) {
        return plain;
      }
      SSLSocket secure =
          (SSLSocket)
              tls.get()
                  .getSocketFactory()
                  .createSocket(plain, certifiedHost, address.getPort(), true);
      SSLParameters parameters = secure.getSSLParameters();
      // Without this, any holder of a trusted certificate could get the password.
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      secure.setSSLParameters(parameters);
      secure.startHandshake();
      return secure;
    } catch (IOException failure) {
      IOUtils.closeQuietly(plain);
      throw new JedisConnectionException(failure);
    }
  }
}
