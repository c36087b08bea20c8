package io.flotilla.base.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.NetworkLoop;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.rpc.DiscardingListener;
import io.flotilla.base.rpc.Rpc;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A caller opens one stream of frames, in a process whose only resolver is a hosts file. */
@Tag("process")
final class SeveralAddressesTest {
  private static final String METHOD = "test/Echo";
  private static final int TLS_HANDSHAKE = 22;

  @Test
  void aFailedHandshakeLeadsToTheNextAddressOfTheName(@TempDir Path dir) throws Exception {
    new TestAuthority(dir, Duration.ofDays(1)).createAuthority();
    Path hosts = Files.writeString(dir.resolve("hosts"), "127.0.0.1 twice\n".repeat(2));
    try (ServerSocket port = new ServerSocket(0, 2, InetAddress.getByName("127.0.0.1"))) {
      port.setSoTimeout(60_000);
      Process caller =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Djdk.net.hosts.file=" + hosts,
                  "-cp",
                  System.getProperty("java.class.path"),
                  Caller.class.getName(),
                  dir.resolve("ca.crt").toString(),
                  "twice:" + port.getLocalPort())
              .redirectErrorStream(true)
              .redirectOutput(dir.resolve("output").toFile())
              .start();
      try {
        for (int address = 0; address < 2; address++) {
          try (Socket socket = port.accept()) {
            assertThat(socket.getInputStream().read()).isEqualTo(TLS_HANDSHAKE);
          }
        }
      } finally {
        caller.destroyForcibly().waitFor();
      }
    }
  }

  static final class Caller {
    public static void main(String[] arguments) throws Exception {
      try (NetworkLoop loop = new NetworkLoop("caller", Throwable::printStackTrace);
          GrpcRpc grpc =
              new GrpcRpc(RpcLimits.DEFAULT, loop, Tls.forClient(Path.of(arguments[0])))) {
        Rpc rpc = grpc.withFrames(METHOD);
        loop.execute(
            () ->
                rpc.open(arguments[1], METHOD, DiscardingListener.LISTENER).send(ByteString.EMPTY));
        System.in.readAllBytes();
      }
    }
  }
}
