package io.flotilla.base.runtime;

/** The calendar time of one machine. It may be wrong, and may jump in both directions. */
public interface WallClock {

  /** Milliseconds since 1970. Any thread. */
  long millis();
}
