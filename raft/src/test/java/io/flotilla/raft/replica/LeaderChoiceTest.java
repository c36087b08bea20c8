package io.flotilla.raft.replica;

import static io.flotilla.raft.replica.LeaderChoice.RETURN_HOME_MILLIS;
import static io.flotilla.raft.replica.LeaderChoice.SLOW_MILLIS;
import static io.flotilla.raft.replica.LeaderChoice.STAY_MILLIS;
import static io.flotilla.raft.replica.LeaderChoice.successor;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.replica.LeaderChoice.Candidate;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When and where a leader transfers leadership automatically. */
class LeaderChoiceTest {
  private static final int SELF = 1;
  private static final long LONG = 10 * RETURN_HOME_MILLIS;

  @Test
  void leaderOnASlowDiskChoosesTheFastestPeer() {
    List<Candidate> others = List.of(new Candidate(2, SLOW_MILLIS / 8), new Candidate(3, 0));
    assertThat(successor(SLOW_MILLIS, LONG, SELF, others)).contains(3);
    assertThat(successor(SLOW_MILLIS - 1, LONG, SELF, others)).isEmpty();
  }

  @Test // all on one disk, or all full
  void leaderStaysUnlessAPeerIsClearlyFaster() {
    int slow = 100 * SLOW_MILLIS;
    List<Candidate> others = List.of(new Candidate(2, slow / 2), new Candidate(3, slow));
    assertThat(successor(slow, LONG, SELF, others)).isEmpty();
    assertThat(successor(slow, LONG, SELF, List.of())).isEmpty();
  }

  @Test // otherwise leadership would keep moving if the load itself slows each disk
  void newLeaderStays() {
    List<Candidate> others = List.of(new Candidate(2, 0));
    assertThat(successor(SLOW_MILLIS, STAY_MILLIS - 1, SELF, others)).isEmpty();
    assertThat(successor(SLOW_MILLIS, STAY_MILLIS, SELF, others)).contains(2);
  }

  @Test
  void leadershipReturnsToAHealthyHomeNode() {
    List<Candidate> others = List.of(new Candidate(2, 0), new Candidate(3, SLOW_MILLIS / 2));
    assertThat(successor(0, RETURN_HOME_MILLIS, 2, others)).contains(2);
    assertThat(successor(0, RETURN_HOME_MILLIS - 1, 2, others)).isEmpty();
    assertThat(successor(0, RETURN_HOME_MILLIS, 3, others)).as("its disk is slow").isEmpty();
    assertThat(successor(0, RETURN_HOME_MILLIS, 4, others)).as("it is away").isEmpty();
    assertThat(successor(0, RETURN_HOME_MILLIS, SELF, others)).as("it is there").isEmpty();
  }
}
