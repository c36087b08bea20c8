package io.flotilla.bench.simulation.client.transaction;

import static io.flotilla.bench.simulation.client.transaction.WideScene.keys;
import static io.flotilla.bench.simulation.client.transaction.WideScene.puts;
import static io.flotilla.bench.simulation.scene.TransactionScene.SECOND;
import static io.flotilla.bench.simulation.scene.TransactionScene.bytes;
import static io.flotilla.client.Transaction.always;
import static io.flotilla.client.TransactionLimits.TOTAL_KEYS_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.bench.simulation.seed.Scene;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Transaction;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.rules.TransactionRows;
import io.flotilla.shardkv.rules.command.Branch;
import io.flotilla.sim.Simulation;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions of 16,384 keys and 16 MiB. */
@Tag("slow")
final class LargeTransactionTest {
  private static final String KIB = "x".repeat(1_024);
  private static final Transaction LARGEST = puts(0, TOTAL_KEYS_MAX, KIB);

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void theLargestIsLockedAndAppliedInSmallSteps(int groups) {
    WideScene world = new WideScene(groups);
    FlotillaClient client = world.client("client");
    TransactionRows rows = world.groups().get(0).machine().transactions();
    int[] locks = {0};
    world.simulation.afterEveryEvent(
        () -> {
          // A lock has 64 KiB, and a follower may learn of two entries at once.
          Check.that(Math.abs(rows.locks().size() - locks[0]) <= 32, "a step was too large");
          locks[0] = rows.locks().size();
        });
    world.await(client.transact(LARGEST));
    assertThat(valuesOf(world, client, TOTAL_KEYS_MAX)).isEqualTo(Map.of(KIB, 16_384L));
  }

  @Test
  void twoCollideWhileALockedShardMovesAndALeaderDies() {
    WideScene world = new WideScene(4);
    FlotillaClient client = world.client("client");
    FlotillaClient rival = world.client("rival");
    CompletableFuture<?> both =
        CompletableFuture.allOf(
            client.transact(puts(0, 4_000, KIB)), rival.transact(puts(0, 4_000, KIB + "y")));
    int owner = world.cluster.knownMap().orElseThrow().shard(0).owner();
    var unused = world.cluster.operator().admin().move(0, 1 + owner % 4);
    assertThat(
            world.simulation.runUntil(
                () ->
                    world.groups().stream()
                        .flatMap(group -> group.machine().transactions().decisions().stream())
                        .anyMatch(decision -> decision.branch() == Branch.THEN),
                10 * SECOND))
        .isTrue();
    world.cluster.nodes().get(1).process().crash(true);
    world.await(both);
    assertThat(valuesOf(world, client, 4_000).values()).containsExactly(4_000L);
  }

  @Test
  void aRefusalNamesItsLimitAndHasNoEffect() {
    WideScene world = new WideScene(4);
    FlotillaClient client = world.client("client");
    ByteString half = bytes(KIB.repeat(600));
    Map.of(
            "at most 16384 keys", puts(0, TOTAL_KEYS_MAX + 1, ""),
            "at most 16777216 bytes", puts(0, TOTAL_KEYS_MAX, KIB + "x"),
            "{tag}a",
                puts(0, 2, KIB)
                    .then(
                        Transaction.put(bytes("{tag}a"), half),
                        Transaction.put(bytes("{tag}b"), half)))
        .forEach(
            (reason, refused) ->
                assertThatThrownBy(() -> world.await(client.transact(refused)))
                    .hasMessageContaining(reason));
    assertThat(valuesOf(world, client, 100)).isEmpty();

    // These values exceed the answer of a group, and then that of a transaction.
    world.await(client.transact(puts(0, 2_000, KIB.repeat(3))));
    assertThat(valuesOf(world, client, 2_000).values()).containsExactly(2_000L);
    Transaction read = always().read(keys(0, 2_000));
    assertThatThrownBy(() -> world.await(client.transactWithin(read, bytes -> false)))
        .hasMessageContaining("no more room");
    assertThatThrownBy(
            () -> world.await(client.transact(read.read(keys(0, 2_000)).read(keys(0, 2_000)))))
        .hasMessageContaining("reads at most");
  }

  @Test
  void largeTransactionsAndSharedEntriesWaitForLevel7() {
    Scene old = new Scene(new Simulation(1), 4);
    old.cluster().nodes().get(2).configure(config -> config.withFeatureLevel(6));
    old.node(3).crash(true);
    old.restart(3);
    old.begin();
    old.cluster().awaitLevel(6);
    assertThatThrownBy(() -> old.await(old.operator().transact(puts(0, 2_000, KIB))))
        .hasMessageContaining("UNSUPPORTED");

    KvMachine machine =
        old.cluster().nodes().get(0).state().orElseThrow().group(1).orElseThrow().machine();
    long before = machine.applied().index();
    old.await(
        old.operator().transactIf(puts(0, 100, ""), () -> CompletableFuture.completedFuture(true)));
    old.pass(SECOND);
    assertThat(machine.applied().index() - before).isGreaterThan(machine.servedShards().length);
  }

  /** How many keys have each value. */
  private static Map<String, Long> valuesOf(WideScene world, FlotillaClient client, int count) {
    return world.await(client.transact(always().read(keys(0, count)))).rows().stream()
        .collect(
            Collectors.groupingBy(row -> row.getValue().toStringUtf8(), Collectors.counting()));
  }
}
