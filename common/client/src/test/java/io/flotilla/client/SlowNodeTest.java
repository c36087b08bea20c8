package io.flotilla.client;

import static io.flotilla.client.FakeCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Operations are retried if a node is unresponsive, but not if it is merely busy. */
final class SlowNodeTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final ByteString VALUE = ByteString.copyFromUtf8("v");
  private static final long BETWEEN_NANOS = SECOND / 10;

  private final FakeCluster cluster = new FakeCluster(5, 1);
  private final FlotillaClient client = cluster.client();

  @Test
  void slowingNodeReceivesEachOperationOnce() {
    List<CompletableFuture<Void>> calls = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      cluster.delayNanos += SECOND / 40;
      calls.add(client.put(KEY, VALUE));
      cluster.simulation.runFor(BETWEEN_NANOS);
    }
    assertThat(cluster.delayNanos).isGreaterThan(2 * SECOND);
    calls.forEach(call -> assertThat(cluster.await(call)).isCompleted());
    assertThat(cluster.received).hasSameSizeAs(calls);
  }

  @Test // refusals and reads skip the write queue, so they say nothing about it
  void fastRefusalsAndReadsDoNotTriggerRetriesOfSlowWrites() {
    List<CompletableFuture<Void>> calls = new ArrayList<>();
    long[] writeNanos = new long[1];
    int[] puts = new int[1];
    int[] refused = new int[1];
    cluster.script =
        (node, operation) -> {
          boolean isRefused = operation.hasPut() && ++puts[0] % 10 == 0;
          refused[0] += isRefused ? 1 : 0;
          cluster.delayNanos = isRefused || operation.hasGet() ? 0 : writeNanos[0];
          return isRefused
              ? Optional.of(FakeCluster.refusal(Refusal.Code.BUSY))
              : cluster.serve(node, operation);
        };
    for (int i = 0; i < 100; i++) {
      writeNanos[0] += SECOND / 40;
      calls.add(client.put(KEY, VALUE));
      cluster.simulation.runFor(BETWEEN_NANOS / 2);
      assertThat(cluster.await(client.get(KEY))).isCompleted();
      cluster.simulation.runFor(BETWEEN_NANOS / 2);
    }
    calls.forEach(call -> assertThat(cluster.await(call)).isCompleted());
    assertThat(refused[0]).isPositive();
    assertThat(cluster.operations().stream().filter(Operation::hasPut))
        .hasSize(calls.size() + refused[0]);
  }

  @Test
  void operationOvertakenByLaterOnesIsRetried() {
    assertThat(cluster.await(client.put(KEY, VALUE))).isCompleted();
    int shard = KeySlot.shard(KEY, FakeCluster.SHARDS);
    int[] asked = new int[1];
    cluster.script =
        (node, operation) ->
            operation.getShard() == shard && asked[0]++ == 0
                ? Optional.empty()
                : cluster.serve(node, operation);
    CompletableFuture<Void> lost = client.put(KEY, VALUE);
    long start = cluster.simulation.now();
    while (!lost.isDone()) {
      assertThat(cluster.await(client.put(FakeCluster.keyOutside(shard), VALUE))).isCompleted();
      cluster.simulation.runFor(BETWEEN_NANOS);
    }
    assertThat(lost).isCompleted();
    assertThat(cluster.simulation.now() - start).isLessThan(2 * SECOND);
    // A follower is asked before the leader is asked again.
    assertThat(asked[0]).isEqualTo(3);
  }
}
