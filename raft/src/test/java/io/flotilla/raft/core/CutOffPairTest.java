package io.flotilla.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.LogPosition;
import io.flotilla.raft.Membership;
import io.flotilla.raft.SnapshotHeader;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A leader and one follower are cut off, and the follower goes on reading while the others elect
 * and commit. Each {@link CoreNode} checks that its reads miss no earlier commit.
 */
class CutOffPairTest {
  private static final int SEEDS = 10;

  /** Why the two are no quorum. */
  enum Pair {
    TWO_OF_FIVE,
    WITH_A_LEARNER,
    ONE_SIDE_OF_A_JOINT_CHANGE
  }

  @ParameterizedTest
  @EnumSource
  void aPairThatIsNoQuorumReadsNothingStale(Pair pair) {
    int withTwoLeaders = 0;
    for (int seed = 1; seed <= SEEDS; seed++) {
      withTwoLeaders += run(pair, seed) ? 1 : 0;
    }
    assertThat(withTwoLeaders).as("runs in which the old leader outlived an election").isPositive();
  }

  private static boolean run(Pair pair, int seed) {
    Membership members =
        pair == Pair.TWO_OF_FIVE
            ? Membership.of(List.of(1, 2, 3, 4, 5))
            : new Membership(List.of(1, 2, 3), List.of(), List.of(4));
    CoreCluster cluster =
        new CoreCluster(new SnapshotHeader(LogPosition.ZERO, members), 0, seed, CoreCluster.CONFIG);
    CoreNode old = cluster.electLeader();
    cluster.runMillis(200);
    CoreNode reader = cluster.node(old.id() == 4 ? 5 : 4);
    List<Integer> two = List.of(old.id(), reader.id());
    cluster.partition(
        List.of(two, members.all().stream().filter(id -> !two.contains(id)).toList()));
    if (pair == Pair.ONE_SIDE_OF_A_JOINT_CHANGE) {
      old.change(Membership.of(two));
      assertThat(old.core().status().membership().isJoint()).isTrue();
    }
    boolean hadTwoLeaders = false;
    for (int i = 0; i < 200; i++) {
      reader.readAnywhere();
      cluster.runMillis(5);
      for (CoreNode node : cluster.nodes()) {
        if (node != old && node.leads()) {
          node.propose("new");
          hadTwoLeaders |= old.leads();
        }
      }
    }
    return hadTwoLeaders;
  }
}
