package io.flotilla.sim.plan;

import java.time.Duration;
import java.util.Optional;

/**
 * What a drill may cost its clients. An empty value sets no limit.
 *
 * @param maxPause the longest time for which a shard may serve no call
 * @param maxFailed how many calls may fail or end with an unknown outcome
 * @param maxP99 the limit for the 99th percentile of the calls' latency
 */
public record Budget(
    Optional<Duration> maxPause, Optional<Long> maxFailed, Optional<Duration> maxP99) {
  public static final Budget NONE =
      new Budget(Optional.empty(), Optional.empty(), Optional.empty());

  /** Takes the limits that this budget leaves open from another one. */
  public Budget or(Budget other) {
    return new Budget(
        maxPause.or(other::maxPause), maxFailed.or(other::maxFailed), maxP99.or(other::maxP99));
  }

  /**
   * Whether a plan may take a group's majority away. Calls are retried, so a short outage would
   * pass a budget that only forbids failed calls.
   */
  public boolean allowsOutage() {
    return maxPause.isPresent() || !maxFailed.equals(Optional.of(0L));
  }
}
