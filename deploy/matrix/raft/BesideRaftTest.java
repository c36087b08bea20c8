import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.GrpcServerHost;
import io.flotilla.base.grpc.NetworkLoop;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.tls.Tls;
import io.flotilla.base.tls.TlsFiles;
import io.flotilla.internal.v1.HelloResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** flotilla-raft brings the plain flotilla-base, which shares classes with the client's jar. */
class BesideRaftTest {
  private static final String METHOD = "example.Greeter/Hello";

  @Test
  void thePlainTransportWorksWithTheClientsTls() throws IOException {
    Path certs = ApplicationTest.CERTS;
    TlsFiles files =
        new TlsFiles(
            certs.resolve("ca.crt"), certs.resolve("node1.crt"), certs.resolve("node1.key"));
    HelloResponse hello = HelloResponse.newBuilder().setNode(1).build();
    try (NetworkLoop loop = new NetworkLoop("example", Throwable::printStackTrace);
        GrpcServerHost host = new GrpcServerHost("127.0.0.1", 0, RpcLimits.DEFAULT, loop);
        GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, loop, ApplicationTest.secure().tls())) {
      host.secure(Tls.forNode(files, 1, true), Map.of());
      host.bind(METHOD, (call, reply) -> reply.answer(hello.toByteString()));
      host.open();

      long timeout = TimeUnit.MINUTES.toNanos(1);
      CompletableFuture<Object> answer = new CompletableFuture<>();
      RpcReply reply = RpcReply.of(answer::complete, answer::complete);
      rpc.askWhenConnected(host.address(), METHOD, ByteString.EMPTY, timeout, reply);
      assertEquals(hello.toByteString(), answer.join());
    }
  }
}
