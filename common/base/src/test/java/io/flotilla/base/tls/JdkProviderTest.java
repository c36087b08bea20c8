package io.flotilla.base.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.GrpcServerHost;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.rpc.RpcReply;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The JDK's TLS, which Netty uses where it cannot load BoringSSL, as with a temporary directory
 * that is mounted noexec. A JVM chooses once, so the connections are made in another.
 */
@Tag("process")
final class JdkProviderTest {
  private static final String HOST = "127.0.0.1";
  private static final String ECHO = "test.Echo/Any";

  @Test
  void neitherSideResumesASessionOfARemovedCa(@TempDir Path dir) throws Exception {
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dio.grpc.netty.shaded.io.netty.handler.ssl.noOpenSsl=true",
                "-cp",
                System.getProperty("java.class.path"),
                JdkProviderTest.class.getName(),
                dir.toString())
            .redirectErrorStream(true)
            .start();
    try {
      assertThat(new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .contains("BoringSSL: false", "trusted: echo", "trusted again: echo")
          .containsPattern("removed by the client: .*not signed by a trusted CA")
          .containsPattern("removed by the node: .*rejects this certificate");
    } finally {
      other.destroyForcibly();
    }
  }

  public static void main(String[] arguments) {
    try {
      connect(Path.of(arguments[0]));
    } catch (IOException | RuntimeException failure) {
      failure.printStackTrace();
    }
    System.exit(0);
  }

  private static void connect(Path dir) throws IOException {
    TlsFiles node = issue(dir.resolve("nodes"), "node1");
    TlsFiles user = issue(dir.resolve("users"), "ada");
    String nodeCa = Files.readString(node.ca());
    String userCa = Files.readString(user.ca());
    Files.writeString(node.ca(), nodeCa + userCa);
    Files.writeString(user.ca(), nodeCa + userCa);
    Tls server = Tls.forNode(node, 1, true);
    Tls client = Tls.forClient(user);
    GrpcServerHost host = new GrpcServerHost(HOST, 0, RpcLimits.DEFAULT);
    host.secure(server, Map.of());
    host.bind(ECHO, (call, reply) -> reply.answer(call.request()));
    host.open();

    System.out.println("BoringSSL: " + OpenSsl.isAvailable());
    Runnable leave = TlsContexts.of(client).use();
    System.out.println("trusted: " + ask(client, host));
    replace(user.ca(), userCa, client);
    System.out.println("removed by the client: " + ask(client, host));
    leave.run();
    // Nobody polls the file now, so the next client must read it before it connects.
    Files.writeString(user.ca(), nodeCa);
    System.out.println("trusted again: " + ask(client, host));
    replace(node.ca(), nodeCa, server);
    System.out.println("removed by the node: " + ask(client, host));
  }

  private static TlsFiles issue(Path dir, String name) throws IOException {
    TestAuthority directory = new TestAuthority(dir, Duration.ofDays(1));
    directory.createAuthority();
    directory.issueNode(1, List.of(HOST));
    directory.issueUser("ada");
    return TestAuthority.files(dir, name);
  }

  private static void replace(Path file, String text, Tls reader) throws IOException {
    CompletableFuture<String> reloaded = new CompletableFuture<>();
    reader.onReload(reloaded::complete);
    Path part = Files.writeString(file.resolveSibling("part"), text);
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    reloaded.join();
  }

  private static String ask(Tls tls, GrpcServerHost host) {
    CompletableFuture<String> result = new CompletableFuture<>();
    try (GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, tls)) {
      rpc.askWhenConnected(
          host.address(),
          ECHO,
          ByteString.copyFromUtf8("echo"),
          Duration.ofMinutes(1).toNanos(),
          RpcReply.of(
              response -> result.complete(response.toStringUtf8()),
              failure -> result.complete(failure.toString())));
      return result.join();
    }
  }
}
