package io.flotilla.bench.simulation.shardkv.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.bench.simulation.cluster.ClusterConfig;
import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.bench.simulation.seed.Scene;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.PutOptions;
import io.flotilla.client.ReadLevel;
import io.flotilla.sim.SimDisk;
import io.flotilla.sim.Simulation;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Another program takes all free space on all disks of a cluster. */
final class FullDiskTest {
  private static final long SECOND = 1_000_000_000L;
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final ByteString VALUE = ByteString.copyFromUtf8("v");

  @ParameterizedTest(name = "seed {0}, {1} nodes, copy-on-write {2}")
  @CsvSource({"1,1,false", "2,1,true", "3,3,false", "4,3,true", "5,3,false", "6,3,true"})
  @MethodSource("copyOnWriteClusters")
  @Tag("seeds")
  void nodesKeepServingReadsEvenAfterRestart(long seed, int nodes, boolean isCopyOnWrite) {
    Scene scene = new Scene(new Simulation(seed), ClusterConfig.smallest().with(nodes, 1));
    if (isCopyOnWrite) {
      scene.nodes(1, nodes).forEach(node -> node.disk().copyOnWrite());
    }
    scene.begin();
    FlotillaClient client = scene.client("client", Duration.ofSeconds(5));
    scene.await(client.put(KEY, VALUE));

    scene.nodes(1, nodes).forEach(node -> node.disk().capacity(node.disk().used()));
    assertThat(writeUntilOneFails(scene, client)).isTrue();
    assertThat(scene.cluster().nodes()).noneMatch(ClusterNode::isLatched);
    assertThat(scene.await(client.get(KEY))).contains(VALUE);

    for (boolean losesPower : new boolean[] {false, true}) {
      for (int id = 1; id <= nodes; id++) {
        scene.node(id).crash(losesPower);
        SimDisk disk = scene.node(id).disk();
        disk.capacity(disk.used());
        scene.restart(id);
      }
      FlotillaClient reader = scene.client("reader " + losesPower, Duration.ofSeconds(10));
      assertThat(scene.await(reader.get(KEY))).contains(VALUE);
    }

    scene.nodes(1, nodes).forEach(node -> node.disk().capacity(1L << 40));
    scene.await(client.append(KEY, VALUE));
    assertThat(scene.await(client.get(KEY))).contains(VALUE.concat(VALUE));
    scene.end();
  }

  @Test
  void aReadOfADueKeyWaitsForSpaceUnlessItIsStale() {
    Scene scene = new Scene(new Simulation(1), ClusterConfig.smallest());
    scene.begin();
    FlotillaClient client = scene.client("client", Duration.ofSeconds(5));
    scene.await(client.put(KEY, VALUE, PutOptions.ttl(Duration.ofSeconds(30))));
    scene.nodes(1, 3).forEach(node -> node.disk().capacity(node.disk().used()));
    assertThat(writeUntilOneFails(scene, client)).isTrue();
    assertThat(scene.await(client.get(KEY))).contains(VALUE);

    scene.pass(30 * SECOND);

    assertThatThrownBy(() -> scene.await(client.get(KEY)))
        .hasCauseInstanceOf(FlotillaException.class);
    assertThat(scene.await(client.get(KEY, ReadLevel.STALE))).contains(VALUE);
    scene.nodes(1, 3).forEach(node -> node.disk().capacity(1L << 40));
    assertThat(scene.await(client.get(KEY))).isEmpty();
  }

  /** In about a third of these, checkpoints take the space that a start has freed. */
  static Stream<Arguments> copyOnWriteClusters() {
    return LongStream.rangeClosed(7, 20).mapToObj(seed -> Arguments.of(seed, 3, true));
  }

  private static boolean writeUntilOneFails(Scene scene, FlotillaClient client) {
    for (int key = 0; key < 1_000; key++) {
      CompletableFuture<?> put = client.put(ByteString.copyFromUtf8("filler" + key), VALUE);
      scene.until("the put ends", put::isDone);
      if (put.isCompletedExceptionally()) {
        return true;
      }
    }
    return false;
  }
}
