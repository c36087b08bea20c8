package io.flotilla.shardkv.top;

import com.google.protobuf.ByteString;
import io.flotilla.base.call.Caller;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaException;
import io.flotilla.internal.v1.Heat;
import io.flotilla.internal.v1.TopRequest;
import io.flotilla.internal.v1.TopResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The hottest keys and tags of a cluster. Each call is counted by one node, so the sum is right
 * even if leaders or shards move meanwhile.
 *
 * @param troubles one line for each node whose calls are missing
 */
public record TopReport(
    List<Heat> keys, List<Heat> tags, Heat total, boolean isEstimate, List<String> troubles) {
  /**
   * Has all nodes with data sample for the same time. The future fails only for a denial.
   *
   * @param patience how much longer a node may take
   */
  public static CompletableFuture<TopReport> ask(
      Caller caller, ShardMap map, Duration time, Duration patience) {
    TopRequest request = TopRequest.newBuilder().setMillis((int) time.toMillis()).build();
    long nanos = time.plus(patience).toNanos();
    Map<Integer, String> nodes = NodeAddress.clients(map.replicaNodes());
    return caller.askAll(nodes, InternalApi.Keys.TOP, request, nanos).thenApply(TopReport::of);
  }

  /** The start of a key or tag that is too long to be kept whole; otherwise all of it. */
  public static ByteString startOf(Heat heat) {
    return heat.getName().substring(0, Math.min(heat.getName().size(), HeavyNames.NAME_BYTES_MAX));
  }

  /**
   * Why a node has not answered a call of {@link InternalApi.Keys}, in one line.
   *
   * @throws FlotillaException if the caller lacks the right
   */
  public static String trouble(int node, RpcFailure failure) {
    if (failure.isDenial()) {
      throw FlotillaException.denied(failure);
    }
    String what = failure.isRefusal() ? " has rejected the request (" : " does not respond (";
    return "node " + node + what + failure.message() + ")";
  }

  private static TopReport of(Map<Integer, Caller.Result<TopResponse>> answers) {
    List<TopResponse> responses = new ArrayList<>();
    List<String> troubles = new ArrayList<>();
    answers.forEach((node, answer) -> {
      answer.response().ifPresent(responses::add);
      answer.failure().ifPresent(failure -> troubles.add(trouble(node, failure)));
    });
    Heat.Builder total = Heat.newBuilder();
    responses.forEach(response -> Measure.add(total, response.getTotal(), 1));
    return new TopReport(
        sums(responses.stream().flatMap(response -> response.getKeysList().stream())),
        sums(responses.stream().flatMap(response -> response.getTagsList().stream())),
        total.build(),
        responses.stream().anyMatch(TopResponse::getEstimated),
        troubles);
  }

  private static List<Heat> sums(Stream<Heat> parts) {
    Map<ByteString, Heat> sums = new TreeMap<>(KeyOrder.UNSIGNED);
    parts.forEach(part ->
        sums.merge(
            part.getName(), part, (sum, more) -> Measure.add(sum.toBuilder(), more, 1).build()));
    return List.copyOf(sums.values());
  }
}
