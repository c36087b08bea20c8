package io.flotilla.raft.core;

/** A replica's time: the host's clock, which may start anywhere, minus quiescent periods. */
final class ReplicaClock {
  private long nowNanos;
  private long shownNanos;
  private boolean hasStarted;
  private boolean stands;

  long nowNanos() {
    return nowNanos;
  }

  /** Whether the first tick has arrived. */
  boolean hasStarted() {
    return hasStarted;
  }

  void start(long shown) {
    hasStarted = true;
    nowNanos = shown;
    shownNanos = shown;
  }

  /** Pauses the clock. */
  void stand() {
    stands = true;
  }

  /**
   * Advances to the host's time. Quiescent periods do not count, with or without ticks.
   *
   * @param isAsleep whether the clock is paused from now on
   */
  void show(long shown, boolean isAsleep) {
    nowNanos += stands ? 0 : shown - shownNanos;
    shownNanos = shown;
    stands = isAsleep;
  }
}
