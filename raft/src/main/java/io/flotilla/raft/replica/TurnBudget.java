package io.flotilla.raft.replica;

import io.flotilla.base.runtime.EventLoop;

/**
 * Bounds the time a turn spends on applying and answering, which delays heartbeats. The replicas
 * share it, and each gets at least one step, so none starves. Owned by the loop.
 *
 * <p>With a backlog, the next turn gets as much time as all other work has taken since, up to half
 * a heartbeat. With a fixed budget, long turns would accept more than they apply, and latency would
 * keep growing.
 */
public final class TurnBudget {
  /** Enough for most turns to leave nothing over. */
  private static final long NANOS_MIN = 5_000_000;

  private final EventLoop loop;
  private final long nanosMax;
  private long endNanos;
  private long shareEndNanos;
  private long lastLookNanos;
  private boolean isLeftOver;

  /**
   * A budget measured on the clock of {@code loop}.
   *
   * @param heartbeatNanos the heartbeat interval; applying delays a heartbeat by at most half of it
   */
  public TurnBudget(EventLoop loop, long heartbeatNanos) {
    this.loop = loop;
    this.nanosMax = Math.max(NANOS_MIN, heartbeatNanos / 2);
  }

  /** A turn begins to apply. */
  public void begin() {
    long now = loop.nanoTime();
    long othersNanos = isLeftOver ? now - lastLookNanos : 0;
    endNanos = now + Math.min(Math.max(othersNanos, NANOS_MIN), nanosMax);
    isLeftOver = false;
  }

  /** Gives the next of {@code count} remaining replicas an equal share of the remaining time. */
  public void share(int count) {
    long now = loop.nanoTime();
    shareEndNanos = now + Math.max(0, endNanos - now) / count;
  }

  /** Whether the present replica has to leave the rest for the next turn. */
  boolean isSpent() {
    lastLookNanos = loop.nanoTime();
    boolean isSpent = lastLookNanos - shareEndNanos >= 0;
    isLeftOver |= isSpent;
    return isSpent;
  }
}
