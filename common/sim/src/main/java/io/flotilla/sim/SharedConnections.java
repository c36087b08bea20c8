package io.flotilla.sim;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The connections of one process that carry its calls and its streams of frames, one for each
 * address, as in gRPC. They are only modelled so that they can die in silence.
 */
final class SharedConnections {
  /** The pings of a real connection notice within this time that its other end has gone silent. */
  static final long KEEPALIVE_NANOS = 15_000_000_000L;

  private final Set<String> open = new TreeSet<>();
  private final Map<String, Long> deadUntilNanos = new TreeMap<>();
  private long drops;

  /** Uses the connection to {@code address}, and returns whether it loses everything. */
  boolean isDead(String address, long nowNanos) {
    open.add(address);
    return deadUntilNanos.getOrDefault(address, 0L) > nowNanos;
  }

  /** How often they were dropped. An answer is lost if this has changed since its request. */
  long drops() {
    return drops;
  }

  void drop(long nowNanos) {
    drops++;
    open.forEach(address -> deadUntilNanos.put(address, nowNanos + KEEPALIVE_NANOS));
  }

  void replace() {
    open.clear();
    deadUntilNanos.clear();
  }
}
