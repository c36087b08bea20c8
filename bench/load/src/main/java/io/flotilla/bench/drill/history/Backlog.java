package io.flotilla.bench.drill.history;

/**
 * The requests of a fixed rate that are due and have not been sent.
 *
 * @param lateNanos how long the oldest of them has waited
 * @param intervalNanos the time between two of them
 * @param sent how many were sent before them
 * @param latestNanos the longest that any request has waited to be sent
 */
public record Backlog(
    long nowNanos, long lateNanos, long intervalNanos, long sent, long latestNanos) {
  /** That of a closed loop. */
  public static Backlog none(long nowNanos) {
    return new Backlog(nowNanos, 0, 1, 0, 0);
  }

  public long size() {
    return lateNanos / intervalNanos;
  }
}
