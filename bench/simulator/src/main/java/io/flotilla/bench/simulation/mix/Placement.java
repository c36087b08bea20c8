package io.flotilla.bench.simulation.mix;

import io.flotilla.bench.simulation.cluster.ClusterConfig;
import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.bench.simulation.model.ReferenceModel;
import io.flotilla.shardctrler.placement.PlacementConfig;
import io.flotilla.v1.SetPlacementRequest;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Automatic placement beside the mover. It replaces a silent node after a few seconds, and may add
 * groups for a few kilobytes.
 */
record Placement(RandomGenerator random) implements Activity {
  private static final long SECOND = 1_000_000_000L;

  @Override
  public ClusterConfig configure(ClusterConfig config) {
    return config.with(
        config
            .controller()
            .with(
                new PlacementConfig(
                    true,
                    random.nextLong(2 * SECOND, 6 * SECOND),
                    "",
                    4L << random.nextInt(10, 16))));
  }

  @Override
  public void prepare(Run run) {
    run.await(enable(run, true));
  }

  /** The final comparison of replicas needs groups that stay where they are. */
  @Override
  public void finish(Run run) {
    run.await(enable(run, false));
  }

  private static CompletableFuture<?> enable(Run run, boolean isOn) {
    return run.cluster
        .operator()
        .admin()
        .setPlacement(SetPlacementRequest.newBuilder().setEnabled(isOn).setReplicas(3).build());
  }

  @Override
  public void judge(Run run, ReferenceModel model) {
    run.reached(
        "placement step",
        run.cluster.nodes().stream().mapToLong(ClusterNode::placementSteps).sum());
  }
}
