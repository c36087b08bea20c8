package io.flotilla.deploy.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.RaftConfig;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The election timeout that the measured times need. */
final class DoctorCommandTest {
  private static final long DEFAULT_NANOS = RaftConfig.DEFAULT.electionMinNanos();

  @Test
  void aSteadyLongLinkFitsTheDefaults() {
    assertThat(DoctorCommand.electionNanosFor(millis(2), millis(300, 300, 303)))
        .isLessThan(DEFAULT_NANOS);
  }

  @Test
  void anUnsteadyLinkOrASlowDiskDoesNot() {
    assertThat(DoctorCommand.electionNanosFor(millis(2), millis(1, 1, 60)))
        .isGreaterThan(DEFAULT_NANOS);
    assertThat(DoctorCommand.electionNanosFor(millis(50), millis(1))).isGreaterThan(DEFAULT_NANOS);
  }

  private static LatencySamples millis(long... each) {
    return new LatencySamples(LongStream.of(each).map(millis -> millis * 1_000_000).toArray());
  }
}
