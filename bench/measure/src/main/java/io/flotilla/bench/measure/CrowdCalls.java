package io.flotilla.bench.measure;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.NetworkLoop;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.ClientSeams;
import io.flotilla.client.FlotillaClient;
import java.util.List;
import java.util.SplittableRandom;

/** The same as {@link LibraryCalls}, for one of many clients of a release that share a thread. */
public final class CrowdCalls extends LibraryCalls {
  private static final NetworkLoop LOOP = new NetworkLoop("crowd", Throwable::printStackTrace);

  private final GrpcRpc rpc;

  public CrowdCalls(String addresses) throws ReflectiveOperationException {
    this(addresses, new GrpcRpc(RpcLimits.DEFAULT, LOOP));
  }

  private CrowdCalls(String addresses, GrpcRpc rpc) throws ReflectiveOperationException {
    super(
        FlotillaClient.over(
            new ClientSeams(LOOP, withFrames(rpc), new SplittableRandom()),
            ClientConfig.of(List.of(addresses.split(",")))));
    this.rpc = rpc;
  }

  @Override
  public void close() {
    super.close();
    LOOP.execute(rpc::close);
  }

  private static Rpc withFrames(GrpcRpc rpc) throws ReflectiveOperationException {
    try {
      return (Rpc)
          GrpcRpc.class.getMethod("withFrames", String.class).invoke(rpc, ClientSeams.BATCH);
    } catch (NoSuchMethodException olderRelease) {
      return rpc;
    }
  }
}
