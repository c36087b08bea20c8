package io.flotilla.raft.replica;

import java.util.ArrayDeque;

/**
 * The write latency of a node's log, averaged over some seconds. Pending writes count with their
 * age, so a full disk appears slower and slower. Owned by the loop.
 */
public final class WriteDelay {
  /** Ticks over which the average reaches back. */
  private static final int TICKS = 64;

  private static final long MILLI = 1_000_000;
  private static final long MILLIS_MAX = 60_000;

  private final ArrayDeque<Long> underWay = new ArrayDeque<>();
  private long longestNanos;
  private long averageNanos;

  /** A write begins. */
  public void begun(long nowNanos) {
    underWay.add(nowNanos);
  }

  /** The oldest write is durable. */
  public void ended(long nowNanos) {
    longestNanos = Math.max(longestNanos, nowNanos - underWay.remove());
  }

  /** Adds one tick's sample to the average. */
  public void tick(long nowNanos) {
    long oldestNanos = underWay.isEmpty() ? 0 : nowNanos - underWay.element();
    averageNanos += (Math.max(longestNanos, oldestNanos) - averageNanos) / TICKS;
    longestNanos = 0;
  }

  /** The current average, capped at one minute. */
  public int millis() {
    return (int) Math.min(averageNanos / MILLI, MILLIS_MAX);
  }
}
