package io.flotilla.raft.leadership;

import io.flotilla.raft.Slowness;
import java.util.Optional;

/**
 * Decides whether one part of a node is slow, from a sample each second. Pure.
 *
 * <p>Nodes may share a disk, a network or a processor, so only a node that is much slower than its
 * peers is slow. Load can be the cause, and then the node looks well as soon as it leads nothing.
 * So it must look well for some time, and for twice as long after each relapse.
 */
final class SlownessVerdict {
  /** A slow part takes this many times as long as that of the peers. */
  private static final int TIMES_WORSE = 4;

  /** By so many seconds, the bad samples must outnumber the others. */
  private static final int BAD_SECONDS = 10;

  private static final int PROBATION_SECONDS_MIN = 30;
  private static final int PROBATION_SECONDS_MAX = 960;

  /** What a bad sample adds to the rest of the probation. Rare ones must not make it endless. */
  private static final int PENALTY_SECONDS = 4;

  /** A node that was well for so long begins with the shortest probation again. */
  private static final int RELAPSE_SECONDS = 2 * PROBATION_SECONDS_MAX;

  private final Slowness.Part part;
  private final int limitMillis;
  private Optional<Slowness> slowness = Optional.empty();
  private int badSeconds;
  private int probationSeconds;
  private int secondsLeft;
  private int wellSeconds = RELAPSE_SECONDS;

  /**
   * @param limitMillis a shorter delay is never slow
   */
  SlownessVerdict(Slowness.Part part, int limitMillis) {
    this.part = part;
    this.limitMillis = limitMillis;
  }

  Optional<Slowness> slowness() {
    return slowness;
  }

  void sample(int millis, int peersMillis) {
    if (slowness.isPresent()) {
      // Half of both limits, so that a part near one of them does not change sides.
      serveProbation(isBad(2L * millis, peersMillis));
      return;
    }
    wellSeconds = Math.min(wellSeconds + 1, RELAPSE_SECONDS);
    badSeconds = isBad(millis, peersMillis) ? badSeconds + 1 : Math.max(0, badSeconds - 1);
    if (badSeconds == BAD_SECONDS) {
      slowness = Optional.of(new Slowness(part, millis, peersMillis));
      probationSeconds =
          wellSeconds < RELAPSE_SECONDS
              ? Math.min(2 * probationSeconds, PROBATION_SECONDS_MAX)
              : PROBATION_SECONDS_MIN;
      secondsLeft = probationSeconds;
    }
  }

  private void serveProbation(boolean isBad) {
    secondsLeft = Math.min(probationSeconds, secondsLeft + (isBad ? PENALTY_SECONDS : -1));
    if (secondsLeft == 0) {
      slowness = Optional.empty();
      badSeconds = 0;
      wellSeconds = 0;
    }
  }

  private boolean isBad(long millis, int peersMillis) {
    return millis >= limitMillis && millis >= (long) TIMES_WORSE * peersMillis;
  }
}
