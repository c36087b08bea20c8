package io.flotilla.bench.jmh;

import com.google.protobuf.ByteString;
import io.flotilla.bench.simulation.cluster.ClusterInit;
import io.flotilla.internal.v1.InitRequest;
import java.util.List;

/** Builds the request that initializes a cluster. */
final class FirstVoters {
  private FirstVoters() {}

  /** The Init request for the nodes that returned {@code hellos}. */
  static ByteString init(List<ByteString> hellos, int shards) {
    InitRequest.Builder init =
        InitRequest.newBuilder().setCluster("bench").setShards(shards).setReplicas(hellos.size());
    hellos.forEach(hello -> init.addControllers(ClusterInit.voter(hello)));
    return init.build().toByteString();
  }
}
