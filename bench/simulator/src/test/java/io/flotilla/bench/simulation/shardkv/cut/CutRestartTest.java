package io.flotilla.bench.simulation.shardkv.cut;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.rpc.RpcHandler;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.rpc.StreamHandler;
import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.bench.simulation.seed.Scene;
import io.flotilla.client.FlotillaException;
import io.flotilla.sim.Simulation;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Cuts after nodes have restarted: with another release, or without a controller to ask. */
final class CutRestartTest {
  private final Scene scene = new Scene(new Simulation(1), 4);

  @Test
  void cutsAreRefusedUntilTheLastNodeIsUpgraded() {
    restartAt(FeatureLevel.THIRD);
    scene.begin();
    scene.cluster().awaitLevel(FeatureLevel.THIRD);
    requireRefusal(
        "cuts need feature level 4, and the cluster is at level 3; " + FeatureLevel.ADVICE);
    restartAt(FeatureLevel.LATEST);
    scene.settle();
    scene.cluster().finishUpgrade();
    assertThat(scene.await(scene.operator().cut()).shardCount()).isEqualTo(scene.shards());
  }

  @Test
  void aClusterOfAnOlderReleaseIsRecognized() {
    restartWithout(".Cuts/");
    scene.begin();
    requireRefusal(
        "cuts need feature level 4, and a node runs an older release; " + FeatureLevel.ADVICE);
  }

  @Test
  void nodesThatHaveOnlyTheirStoredMapsTakeCuts() {
    scene.begin();
    scene.cluster().awaitLatestLevel();
    scene.await(scene.operator().put("key", "value"));
    restartWithout("Controller");
    assertThat(LongStream.of(scene.await(scene.operator().cut()).positions()).sum()).isEqualTo(1);
  }

  private void restartWithout(String methods) {
    for (ClusterNode node : scene.cluster().nodes()) {
      node.wrapServer(server -> new Without(methods, server));
      node.process().crash(false);
      node.restart();
    }
  }

  private void requireRefusal(String message) {
    assertThatThrownBy(() -> scene.await(Scene.LONG_NANOS / 15, scene.operator().cut()))
        .cause()
        .hasMessage(message)
        .matches(cause -> ((FlotillaException) cause).code() == FlotillaException.Code.UNSUPPORTED);
  }

  private void restartAt(int level) {
    scene.cluster().nodes().get(2).configure(config -> config.withFeatureLevel(level));
    scene.node(3).crash(true);
    scene.restart(3);
  }

  private record Without(String methods, RpcServer server) implements RpcServer {
    @Override
    public void bind(String method, RpcHandler handler) {
      if (!method.contains(methods)) {
        server.bind(method, handler);
      }
    }

    @Override
    public void bindStream(String method, StreamHandler handler) {
      server.bindStream(method, handler);
    }
  }
}
