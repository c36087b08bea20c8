package io.flotilla.bench.simulation.shardkv.watch;

import static io.flotilla.bench.simulation.scene.Outage.SECOND;
import static io.flotilla.bench.simulation.scene.Outage.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.rpc.RpcHandler;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.rpc.StreamHandler;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.bench.simulation.scene.WatchReader;
import io.flotilla.bench.simulation.seed.Scene;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.Transaction;
import io.flotilla.client.coordination.Coordination;
import io.flotilla.client.coordination.HeldLock;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.sim.Simulation;
import io.flotilla.v1.Compare;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches write nothing to the log, so only the keys of locks depend on the feature level. */
final class WatchUpgradeTest {
  private static final ByteString KEY = bytes("k");

  private final Scene scene = new Scene(new Simulation(1), 4);

  @ParameterizedTest
  @ValueSource(ints = {FeatureLevel.FIRST, FeatureLevel.THIRD - 1})
  void aWatchWorksAtAnOldLevelAndOutlivesTheUpgrade(int level) {
    restartAt(level);
    scene.begin();
    FlotillaClient client = scene.operator();
    int shard = KeySlot.shard(KEY, scene.shards());
    WatchReader reader = new WatchReader(scene.await(client.watch(WatchSpec.prefix(KEY))));

    for (int gid : List.of(1, 2)) {
      scene.moveTo(shard, gid);
      scene.await(client.append(KEY, bytes("1")));
    }
    scene.pass(SECOND);
    assertThat(reader.lines()).containsExactly("k=1", "k=11");
    assertThat(scene.cluster().nodes().get(0).state().orElseThrow().level()).isEqualTo(level);

    restartAt(FeatureLevel.LATEST);
    scene.cluster().finishUpgrade();
    scene.settle();
    scene.await(client.increment("k", 1));
    scene.pass(5 * SECOND);
    assertThat(reader.lines()).containsExactly("k=1", "k=11", "k=12");
  }

  @Test
  void rangesHaveTheKeysOfLocksUntilTheFifthLevel() {
    restartAt(FeatureLevel.FOURTH);
    scene.begin();
    scene.cluster().awaitLevel(FeatureLevel.FOURTH);
    FlotillaClient client = scene.operator();
    Range range = Range.prefix("{t}");
    WatchReader reader = new WatchReader(scene.await(client.watch(WatchSpec.prefix("{t}"))));
    Coordination locks = client.coordination().withTtl(Duration.ofHours(1));
    HeldLock lock = scene.await(locks.lock("{t}job"));
    ScanPage page = scene.await(client.scan(range));
    assertThat(page.rows()).hasSize(1);
    assertThat(scene.await(locks.cache(bytes("{t}"))).rows()).isEmpty();
    assertThat(holds(Transaction.unchanged(range, page))).isTrue();

    restartAt(FeatureLevel.LATEST);
    scene.cluster().finishUpgrade();
    scene.settle();
    assertThat(holds(Transaction.empty(range))).isTrue();
    assertThat(scene.await(client.deleteRange(range))).isZero();
    assertThat(scene.await(locks.tryLock("{t}job", Duration.ZERO))).isEmpty();
    assertThat(holds(lock.fence())).isTrue();
    assertThat(reader.lines()).hasSize(1);
  }

  @Test
  void aNodeWithAnEmptyDiskOpensNoReplicaBeforeItKnowsTheLevel() {
    scene.begin();
    scene.cluster().awaitLatestLevel();
    ClusterNode node = scene.cluster().nodes().get(3);
    long toldNanos = scene.simulation().now() + 10 * SECOND;
    node.wrapServer(server -> new DeafToSeats(server, () -> scene.simulation().now() < toldNanos));
    node.process().crash(true);
    node.wipe();
    node.restart();

    scene.until(
        "a replica is open",
        () -> node.state().filter(found -> found.groups().iterator().hasNext()).isPresent());

    assertThat(node.state().orElseThrow().level()).isEqualTo(FeatureLevel.LATEST);
  }

  /** The controller tells the level together with its seats. */
  private record DeafToSeats(RpcServer server, BooleanSupplier isDeaf) implements RpcServer {
    @Override
    public void bind(String method, RpcHandler handler) {
      server.bind(
          method,
          (call, reply) -> {
            if (!method.equals(InternalApi.Node.SEATS.name()) || !isDeaf.getAsBoolean()) {
              handler.handle(call, reply);
            }
          });
    }

    @Override
    public void bindStream(String method, StreamHandler handler) {
      server.bindStream(method, handler);
    }
  }

  private boolean holds(Compare compare) {
    return scene.await(scene.operator().transact(Transaction.when(compare))).succeeded();
  }

  private void restartAt(int level) {
    scene.cluster().nodes().get(2).configure(config -> config.withFeatureLevel(level));
    scene.node(3).crash(true);
    scene.restart(3);
  }
}
