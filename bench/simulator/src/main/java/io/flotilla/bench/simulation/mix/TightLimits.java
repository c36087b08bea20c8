package io.flotilla.bench.simulation.mix;

import io.flotilla.bench.simulation.cluster.ClusterConfig;
import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.bench.simulation.model.ReferenceModel;
import io.flotilla.raft.RaftConfig;
import java.util.random.RandomGenerator;

/** Small windows and queues of Raft, and a log tail from nothing to more than a run writes. */
record TightLimits(RandomGenerator random) implements Activity {
  private static final int KIB = 1 << 10;

  @Override
  public ClusterConfig configure(ClusterConfig config) {
    RaftConfig old = config.raft();
    return config.with(
        new RaftConfig(
            old.heartbeatNanos(),
            old.electionMinNanos(),
            old.electionMaxNanos(),
            1 << random.nextInt(7),
            KIB << random.nextInt(7),
            1 << random.nextInt(4),
            (long) KIB << random.nextInt(9),
            (long) KIB << random.nextInt(8),
            random.nextInt(4) == 0 ? 0 : (long) KIB << random.nextInt(11),
            (long) KIB << random.nextInt(8),
            2 << random.nextInt(8),
            old.leases()));
  }

  @Override
  public void judge(Run run, ReferenceModel model) {
    run.reached("call under tight limits", run.recorder.answered());
  }

  /**
   * A group passes one window of entries and of reads in a round trip. Between zones, a tight one
   * carries less than the later episodes send, and then none of their deadlines can hold. So the
   * nodes restart with the usual windows. Before the verdict, that would hide a node that is stuck.
   */
  @Override
  public void afterVerdict(Run run) {
    if (!run.has(Feature.ZONES)) {
      return;
    }
    RaftConfig tight = run.cluster.config().raft();
    for (ClusterNode node : run.cluster.nodes()) {
      node.useRaft(
          ClusterConfig.raft(tight.checkpointLogBytes(), tight.tailBytes(), tight.leases()));
      node.process().crash(false);
      node.restart();
    }
    run.liveness.awaitService();
    run.liveness.await(Run.WAIT_NANOS_MAX);
  }
}
