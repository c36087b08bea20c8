package io.flotilla.deploy.server;

import com.sun.net.httpserver.Filter;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.flotilla.base.tls.Tls;
import io.flotilla.deploy.page.Responses;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLParameters;

/**
 * HTTPS for the admin port, and the filter of its protected routes. The handshake only requests a
 * client certificate, because health probes have none. Any thread.
 */
final class AdminTls extends Filter {
  private final Tls tls;

  AdminTls(Tls tls) {
    this.tls = tls;
  }

  /** The JDK's server speaks one protocol, so the port stays HTTP until TLS is required. */
  HttpServer listen(InetSocketAddress address, int backlog) throws IOException {
    if (!tls.isRequired()) {
      return HttpServer.create(address, backlog);
    }
    HttpsServer server = HttpsServer.create(address, backlog);
    server.setHttpsConfigurator(
        new HttpsConfigurator(tls.httpsContext()) {
          @Override
          public void configure(HttpsParameters connection) {
            SSLParameters parameters = getSSLContext().getDefaultSSLParameters();
            parameters.setProtocols(new String[] {Tls.PROTOCOL});
            parameters.setWantClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    return server;
  }

  @Override
  public void doFilter(HttpExchange exchange, Chain chain) throws IOException {
    // Checked for each request, because a resumed session may outlive its certificate or CA.
    if (!tls.isRequired()
        || (exchange instanceof HttpsExchange secure && tls.trustsClient(secure.getSSLSession()))) {
      chain.doFilter(exchange);
    } else {
      Responses.line(
          exchange,
          HttpURLConnection.HTTP_FORBIDDEN,
          "a client certificate of the cluster's CA is required");
    }
  }

  @Override
  public String description() {
    return "checks the client certificate";
  }
}
