package io.flotilla.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.Seeds;
import io.flotilla.raft.core.message.Message.VoteReply;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Voters lose power right after sending a vote. Elections are frequent and collide, so another
 * candidate would soon get a forgotten vote in the same term (5.2).
 */
class VoteCrashTest {
  private static final int STEPS = 1_500;

  @Test
  void noVoteIsGivenTwiceHoweverVotersCrash() {
    LongSummaryStatistics elections = new LongSummaryStatistics();
    Seeds.each(40, seed -> elections.accept(run(seed)));
    assertThat(elections.getAverage()).as("terms with a leader").isGreaterThan(2);
  }

  private static int run(long seed) {
    CoreCluster cluster = new CoreCluster(3 + 2 * (int) (seed % 2), seed);
    cluster.invariants().judgeVotesByConsequence();
    cluster.slowDisks(40);
    cluster.unreliable(0.05, 0.2, 60);
    SplittableRandom random = new SplittableRandom(~seed);
    TreeSet<Integer> voted = new TreeSet<>();
    cluster.block((from, out) -> {
      if (out.message() instanceof VoteReply reply && reply.granted() && random.nextBoolean()) {
        voted.add(from);
      }
      return false;
    });
    cluster.afterEachEvent(() -> {
      voted.forEach(id -> cluster.node(id).crash(0));
      voted.clear();
    });
    for (int step = 0; step < STEPS; step++) {
      cluster.runMillis(2);
      for (CoreNode node : cluster.nodes()) {
        if (!node.up()) {
          node.restart();
        } else if (node.leads() && random.nextInt(20) == 0) {
          node.crash(0);
        }
      }
    }
    return cluster.invariants().termsLed();
  }
}
