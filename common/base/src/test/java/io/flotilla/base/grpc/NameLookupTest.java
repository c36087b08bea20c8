package io.flotilla.base.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcReply;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Host names, in a process of its own whose only resolver is a hosts file. */
@Tag("process")
final class NameLookupTest {
  private static final String METHOD = "flotilla.test.Echo/Ask";

  @Test
  void aMissingNameIsLoggedOnceAndChangesAreSeenWhenTheCacheExpires(@TempDir Path temp)
      throws Exception {
    Path output = temp.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djdk.net.hosts.file=" + Files.createFile(temp.resolve("hosts")),
                "-cp",
                System.getProperty("java.class.path"),
                Caller.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(output)
        .content()
        .containsOnlyOnce("the host name of node_1:")
        .doesNotContain("Exception")
        .containsSubsequence(
            "a plain call is UNSENT",
            "(the host name does not resolve)",
            "(the host name does not resolve)",
            "reached",
            "moved to 127.0.0.2");
  }

  static final class Caller {
    private static final long EXPIRY_MILLIS = 1_100;

    public static void main(String[] arguments) throws Exception {
      NameCache.shorten();
      Path hosts = Path.of(System.getProperty("jdk.net.hosts.file"));
      try (GrpcServerHost host = new GrpcServerHost("127.0.0.1", 0, RpcLimits.DEFAULT);
          GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT)) {
        host.bind(METHOD, (call, reply) -> reply.answer(call.request()));
        host.open();
        String address = host.address().replace("127.0.0.1", "node_1");
        CompletableFuture<Object> code = new CompletableFuture<>();
        rpc.ask(
            address,
            METHOD,
            ByteString.EMPTY,
            TimeUnit.MINUTES.toNanos(1),
            RpcReply.of(code::complete, failure -> code.complete(failure.code())));
        System.out.println("a plain call is " + code.join());
        TimeUnit.NANOSECONDS.sleep(2 * Connections.PAUSE_NANOS);
        ask(rpc, address);
        TimeUnit.NANOSECONDS.sleep(2 * Connections.PAUSE_NANOS);
        ask(rpc, address);
        Files.writeString(hosts, "127.0.0.1 node_1\n");
        Thread.sleep(EXPIRY_MILLIS);
        ask(rpc, address);
        Files.writeString(hosts, "127.0.0.2 node_1\n");
        Thread.sleep(EXPIRY_MILLIS);
        System.out.println("moved to " + InetAddress.getByName("node_1").getHostAddress());
      }
    }

    private static void ask(Rpc rpc, String address) {
      TextReply reply = new TextReply();
      rpc.askWhenConnected(
          address, METHOD, ByteString.copyFromUtf8("reached"), TimeUnit.MINUTES.toNanos(1), reply);
      System.out.println(reply.text.join());
    }
  }
}
