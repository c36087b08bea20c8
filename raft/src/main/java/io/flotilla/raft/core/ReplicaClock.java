package io.flotilla.raft.core;

/** A replica's time: the host's clock, which may start anywhere, minus quiescent periods. */
final class ReplicaClock {
  private long nowNanos;
  private long hostNanos;
  private boolean hasStarted;
  private boolean isPaused;

  long nowNanos() {
    return nowNanos;
  }

  /** Whether the first tick has arrived. */
  boolean hasStarted() {
    return hasStarted;
  }

  void start(long tickNanos) {
    hasStarted = true;
    nowNanos = tickNanos;
    hostNanos = tickNanos;
  }

  /** Pauses the clock. */
  void pause() {
    isPaused = true;
  }

  /**
   * Advances to the host's time. Quiescent periods do not count, with or without ticks.
   *
   * @param isQuiescent whether the clock is paused from now on
   */
  void advanceTo(long tickNanos, boolean isQuiescent) {
    nowNanos += isPaused ? 0 : tickNanos - hostNanos;
    hostNanos = tickNanos;
    isPaused = isQuiescent;
  }
}
