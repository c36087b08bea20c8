package io.flotilla.sim.plan;

import java.time.Duration;
import java.util.Optional;

/**
 * What a drill may cost its clients. An empty value sets no limit.
 *
 * @param maxPause the longest time for which a shard may serve no call
 * @param maxFailed how many calls may fail or end with an unknown outcome
 * @param maxP99 the limit for the 99th percentile of the calls' latency
 * @param abort whether the first exceeded limit ends the plan
 */
public record Budget(
    Optional<Duration> maxPause,
    Optional<Long> maxFailed,
    Optional<Duration> maxP99,
    boolean abort) {
  public static final Budget NONE =
      new Budget(Optional.empty(), Optional.empty(), Optional.empty());

  /** A budget that is checked only at the end. */
  public Budget(Optional<Duration> maxPause, Optional<Long> maxFailed, Optional<Duration> maxP99) {
    this(maxPause, maxFailed, maxP99, false);
  }

  public boolean hasLimits() {
    return maxPause.isPresent() || maxFailed.isPresent() || maxP99.isPresent();
  }

  /** Takes the limits that this budget leaves open from another one. */
  public Budget or(Budget other) {
    return new Budget(
        maxPause.or(other::maxPause),
        maxFailed.or(other::maxFailed),
        maxP99.or(other::maxP99),
        abort || other.abort);
  }

  /**
   * Whether a plan may take a group's majority away. Calls are retried, so a short outage would
   * pass a budget that only forbids failed calls.
   */
  public boolean allowsOutage() {
    return maxPause.isPresent() || !maxFailed.equals(Optional.of(0L));
  }
}
