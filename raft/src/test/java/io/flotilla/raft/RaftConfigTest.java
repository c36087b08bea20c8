package io.flotilla.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Values derived from a configuration. */
class RaftConfigTest {
  private static final double MILLION = 1_000_000;

  @Test // thesis 6.4.1
  void leaseExpiresBeforeVoterPromisesDespiteClockDrift() {
    double wrong = RaftConfig.CLOCK_ERROR_PPM_MAX / MILLION;
    for (RaftConfig config : List.of(RaftConfig.DEFAULT, RaftConfig.FAST)) {
      assertThat(config.leaseNanos()).isZero();
      double lease = config.withLeases(true).leaseNanos() / (1 - wrong);
      double promise = (config.electionMinNanos() - config.heartbeatNanos()) / (1 + wrong);
      assertThat(lease).isBetween(0.9 * promise, promise);
    }
  }
}
