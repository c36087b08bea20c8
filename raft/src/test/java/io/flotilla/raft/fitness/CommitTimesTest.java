package io.flotilla.raft.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitTimesTest {
  private final CommitTimes commits = new CommitTimes();

  @Test
  void lagIsTheAgeOfTheOldestMissingEntryHoweverLongTheGroupWasIdleBefore() {
    commits.sample(1_000, 7);
    commits.sample(500_000, 7);
    commits.sample(501_000, 9);

    assertThat(commits.ageAfter(9, 504_000)).isZero();
    assertThat(commits.ageAfter(7, 504_000)).isEqualTo(3_000);
    assertThat(commits.ageAfter(6, 504_000)).isEqualTo(503_000);
  }

  @Test
  void afterADayOfWritesALagIsNeverOverstatedAndOnlyALittleUnderstated() {
    int now = 86_400;
    for (long second = 1; second <= now; second++) {
      commits.sample(1_000 * second, second);
    }

    for (long age = 1; age < now; age++) {
      assertThat(commits.ageAfter(now - age - 1, 1_000L * now)).isBetween(750 * age, 1_000 * age);
    }
  }
}
