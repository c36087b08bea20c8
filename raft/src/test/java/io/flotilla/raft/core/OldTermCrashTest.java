package io.flotilla.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.Seeds;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * A randomized figure 8: five replicas, one entry per message, leaders that crash while
 * replicating, and a bare majority up. If entries of earlier terms were committed by counting, one
 * would eventually be overwritten.
 */
class OldTermCrashTest {
  private static final int NODES = 5;
  private static final int MAJORITY = 3;
  private static final int STEPS = 2_000;

  @Test
  void nothingAppliedIsEverOverwrittenHoweverLeadersCrash() {
    LongSummaryStatistics elections = new LongSummaryStatistics();
    Seeds.each(40, seed -> elections.accept(run(seed)));
    assertThat(elections.getAverage()).as("terms with a leader").isGreaterThan(2);
  }

  private static int run(long seed) {
    CoreCluster cluster = new CoreCluster(NODES, seed, oneByOne());
    cluster.unreliable(0, 0, 20);
    SplittableRandom random = new SplittableRandom(~seed);
    for (int step = 0; step < STEPS; step++) {
      cluster.runMillis(random.nextInt(5) == 0 ? random.nextInt(60) : random.nextInt(8));
      for (CoreNode node : cluster.nodes()) {
        if (node.leads()) {
          node.propose("c" + step);
          if (random.nextInt(4) == 0) {
            node.crash(random.nextInt(3));
          }
        }
      }
      restartSome(cluster, random);
    }
    cluster.invariants().checkLogMatching();
    return cluster.invariants().termsLed();
  }

  private static void restartSome(CoreCluster cluster, SplittableRandom random) {
    while (cluster.nodes().stream().filter(CoreNode::up).count() < MAJORITY) {
      CoreNode node = cluster.node(1 + random.nextInt(NODES));
      if (!node.up()) {
        node.restart();
      }
    }
  }

  /** One entry a message and one message at a time: replication can stop between any two. */
  private static CoreConfig oneByOne() {
    CoreConfig usual = CoreCluster.CONFIG;
    return new CoreConfig(
        usual.heartbeatNanos(),
        usual.electionMinNanos(),
        usual.electionMaxNanos(),
        1,
        1,
        1,
        usual.maxInflightBytes(),
        usual.maxUnappliedBytes(),
        usual.maxCommittedBytes(),
        usual.tailBytes(),
        false);
  }
}
