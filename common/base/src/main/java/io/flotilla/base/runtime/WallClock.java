package io.flotilla.base.runtime;

/** The calendar time of one machine. It may be wrong, and may jump in both directions. */
public interface WallClock {

  /** Milliseconds since 1970. Any thread. */
  long millis();

  /**
   * A count that grows by the time for which the machine is suspended, while its monotonic clock
   * stands still. It stays the same where that is unknown. It may be slow to read. Any thread.
   */
  default long suspendedMillis() {
    return 0;
  }
}
