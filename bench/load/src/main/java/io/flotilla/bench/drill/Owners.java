package io.flotilla.bench.drill;

import io.flotilla.base.call.Caller;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.tls.Tls;
import io.flotilla.internal.v1.ReplicaStatus;
import io.flotilla.internal.v1.ReplicasRequest;
import io.flotilla.internal.v1.ReplicasResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Asks the groups' leaders which shards they serve. Any thread; blocks. */
final class Owners {
  private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(5);

  private Owners() {}

  /** Whether each shard is served by just one of the nodes at {@code addresses}. */
  static boolean isEachServedOnce(List<String> addresses, int shardCount, Tls tls) {
    TreeMap<Integer, Integer> servers = new TreeMap<>();
    try (GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, tls)) {
      List<CompletableFuture<Optional<ReplicasResponse>>> answers = new ArrayList<>();
      addresses.forEach(address -> answers.add(ask(rpc, address)));
      for (CompletableFuture<Optional<ReplicasResponse>> answer : answers) {
        for (ReplicaStatus replica :
            answer.join().map(ReplicasResponse::getReplicasList).orElse(List.of())) {
          if (replica.getLeader()) {
            replica.getServingList().forEach(shard -> servers.merge(shard, 1, Integer::sum));
          }
        }
      }
    }
    return servers.size() == shardCount && servers.values().stream().allMatch(count -> count == 1);
  }

  private static CompletableFuture<Optional<ReplicasResponse>> ask(GrpcRpc rpc, String address) {
    return Caller.direct(rpc)
        .ask(address, InternalApi.Node.REPLICAS, ReplicasRequest.getDefaultInstance(), ASK_NANOS)
        .thenApply(Caller.Result::response);
  }
}
