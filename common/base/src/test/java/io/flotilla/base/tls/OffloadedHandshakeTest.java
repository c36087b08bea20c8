package io.flotilla.base.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.GrpcServerHost;
import io.flotilla.base.grpc.NetworkLoop;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.rpc.HostPort;
import io.flotilla.base.rpc.RpcReply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * While the TLS threads are stalled, no handshake advances and the loop still answers. So the loop
 * neither does a handshake's work nor waits for it. The test is in this module for its
 * certificates.
 */
@Timeout(120)
final class OffloadedHandshakeTest {
  private static final String HOST = "127.0.0.1";
  private static final String ECHO = "test.Echo/Any";
  private static final int SILENCE_MILLIS = 500;
  private static final int HANDSHAKE_RECORD = 22;

  private final NetworkLoop loop = new NetworkLoop("both sides", Throwable::printStackTrace);
  private final GrpcServerHost host = new GrpcServerHost(HOST, 0, RpcLimits.DEFAULT, loop);
  private final CompletableFuture<Void> resume = new CompletableFuture<>();
  private Tls tls;
  private GrpcRpc rpc;

  @BeforeEach
  void connectAndStall(@TempDir Path dir) throws Exception {
    TestAuthority certificates = new TestAuthority(dir, Duration.ofDays(1));
    certificates.createAuthority();
    certificates.issueNode(1, List.of(HOST));
    tls = Tls.forNode(TestAuthority.files(dir, "node1"), 1, true);
    rpc = new GrpcRpc(RpcLimits.DEFAULT, loop, tls);
    host.secure(tls, Map.of());
    host.bind(ECHO, (call, reply) -> reply.answer(call.request()));
    host.open();
    assertThat(ask(host.address()).get()).isEqualTo("echo");

    // Tasks start in order, so these take all threads before any later handshake.
    for (int i = ((ThreadPoolExecutor) TlsContexts.THREADS).getCorePoolSize(); i > 0; i--) {
      TlsContexts.THREADS.execute(resume::join);
    }
  }

  @AfterEach
  void close() {
    resume.complete(null);
    rpc.close();
    host.kill();
    loop.close();
  }

  @Test
  void aServerDoesNotAnswerAHelloOnItsLoop() throws Exception {
    SSLEngine client = tls.httpsContext().createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), hello);
    try (Socket socket = new Socket(HOST, HostPort.parse(host.address()).port())) {
      socket.getOutputStream().write(hello.array(), 0, hello.position());
      socket.setSoTimeout(SILENCE_MILLIS);

      assertThatThrownBy(socket.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
      assertThat(ask(host.address()).get()).isEqualTo("echo");

      resume.complete(null);
      socket.setSoTimeout(0);
      assertThat(socket.getInputStream().read()).isEqualTo(HANDSHAKE_RECORD);
    }
  }

  @Test
  void aClientDoesNotFinishAHandshakeOnItsLoop() throws Exception {
    try (ServerSocket server =
        tls.httpsContext()
            .getServerSocketFactory()
            .createServerSocket(0, 1, InetAddress.getByName(HOST))) {
      ask(HOST + ":" + server.getLocalPort());
      try (SSLSocket socket = (SSLSocket) server.accept()) {
        SSLParameters http2 = socket.getSSLParameters();
        http2.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(http2);
        socket.setSoTimeout(SILENCE_MILLIS);

        // On a slow machine the client may give up before the read times out.
        assertThatThrownBy(socket::startHandshake).isInstanceOf(IOException.class);
        assertThat(ask(host.address()).get()).isEqualTo("echo");
      }
    }
  }

  private CompletableFuture<String> ask(String address) {
    CompletableFuture<String> result = new CompletableFuture<>();
    rpc.askWhenConnected(
        address,
        ECHO,
        ByteString.copyFromUtf8("echo"),
        TimeUnit.MINUTES.toNanos(1),
        RpcReply.of(
            response -> result.complete(response.toStringUtf8()),
            failure -> result.complete(failure.toString())));
    return result;
  }
}
