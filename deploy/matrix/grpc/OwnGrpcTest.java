import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.v1.GetRequest;
import io.flotilla.v1.GetResponse;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.TlsChannelCredentials;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.io.File;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class OwnGrpcTest {
  private static final MethodDescriptor<GetRequest, GetResponse> GET =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(GetRequest.getDefaultInstance()),
              ProtoUtils.marshaller(GetResponse.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("flotilla.v1.Kv/Get")
          .build();

  @Test
  void theApplicationHasTheVersionsThatItChose() {
    assertVersion("grpc", Grpc.class);
    assertVersion("protobuf", ByteString.class);
  }

  @Test
  void theApplicationsGrpcReadsWhatTheClientWrote() throws IOException {
    ChannelCredentials tls =
        TlsChannelCredentials.newBuilder()
            .trustManager(file("ca.crt"))
            .keyManager(file("admin.crt"), file("admin.key"))
            .build();
    ManagedChannel channel =
        Grpc.newChannelBuilder(System.getProperty("secure.endpoint"), tls).build();
    try (FlotillaClient client = FlotillaClient.connect(ApplicationTest.secure())) {
      client.put("grpc", System.getProperty("grpc")).join();

      GetRequest request = GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("grpc")).build();
      GetResponse response =
          ClientCalls.blockingUnaryCall(channel, GET, CallOptions.DEFAULT, request);
      assertEquals(System.getProperty("grpc"), response.getValue().toStringUtf8());
    } finally {
      channel.shutdownNow();
    }
  }

  private static File file(String name) {
    return ApplicationTest.CERTS.resolve(name).toFile();
  }

  private static void assertVersion(String library, Class<?> type) {
    String jar = type.getProtectionDomain().getCodeSource().getLocation().getPath();
    assertTrue(jar.endsWith("-" + System.getProperty(library) + ".jar"), jar);
  }
}
