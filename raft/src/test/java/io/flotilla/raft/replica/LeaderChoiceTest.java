package io.flotilla.raft.replica;

import static io.flotilla.raft.replica.LeaderChoice.RETURN_HOME_MILLIS;
import static io.flotilla.raft.replica.LeaderChoice.best;
import static io.flotilla.raft.replica.LeaderChoice.healthier;
import static io.flotilla.raft.replica.LeaderChoice.home;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.replica.LeaderChoice.Candidate;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Where a leader sends its group. */
class LeaderChoiceTest {
  private static final Candidate WELL = new Candidate(2, false, 0, 0);
  private static final Candidate BUSY = new Candidate(3, false, WriteDelay.SLOW_MILLIS / 2, 0);
  private static final Candidate SLOW = new Candidate(4, true, 0, 0);
  private static final List<Candidate> ALL = List.of(SLOW, WELL, BUSY);

  @Test
  void groupsAreSpreadOverTheNodesThatAreWell() {
    assertThat(IntStream.range(0, 4).mapToObj(gid -> best(gid, ALL).orElseThrow()))
        .containsExactly(2, 3, 2, 3);
  }

  @Test
  void onlyALeaderThatMustGoChoosesASlowNode() {
    assertThat(best(1, List.of(SLOW))).contains(4);
    assertThat(best(1, List.of())).isEmpty();
    assertThat(healthier(1, List.of(SLOW))).isEmpty();
    assertThat(healthier(0, ALL)).contains(2);
  }

  @Test
  void aBetterZoneComesFirstUnlessItsNodeIsSlow() {
    Candidate better = new Candidate(5, false, 0, -1);
    Candidate worse = new Candidate(6, false, 0, 1);
    Candidate slowInBest = new Candidate(7, true, 0, -2);
    List<Candidate> all = List.of(worse, WELL, better, slowInBest);

    assertThat(IntStream.range(0, 4).mapToObj(gid -> best(gid, all).orElseThrow())).containsOnly(5);
    assertThat(LeaderChoice.betterPlaced(0, 0, all)).contains(5);
    assertThat(LeaderChoice.betterPlaced(0, 0, List.of(worse, WELL, slowInBest))).isEmpty();
    assertThat(home(RETURN_HOME_MILLIS, 6, all)).as("its zone is worse").isEmpty();
  }

  @Test
  void leadershipReturnsToAHealthyHomeNode() {
    assertThat(home(RETURN_HOME_MILLIS, 2, ALL)).contains(2);
    assertThat(home(RETURN_HOME_MILLIS - 1, 2, ALL)).isEmpty();
    assertThat(home(RETURN_HOME_MILLIS, 3, ALL)).as("its disk is busy").isEmpty();
    assertThat(home(RETURN_HOME_MILLIS, 4, ALL)).as("it is slow").isEmpty();
    assertThat(home(RETURN_HOME_MILLIS, 5, ALL)).as("it is away").isEmpty();
  }
}
