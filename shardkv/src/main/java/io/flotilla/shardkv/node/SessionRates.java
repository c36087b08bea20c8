package io.flotilla.shardkv.node;

import java.util.TreeMap;

/**
 * A token bucket of new sessions for each user. Every 1,024 sessions of a user take one of the
 * controller's 100,000 live blocks for 75 minutes. At this rate, a user holds at most about 600
 * through one node.
 */
final class SessionRates {
  /** Lets a large fleet of clients start at once. */
  static final int BURST = 32_768;

  static final int PER_SECOND = 128;

  private static final long COST_NANOS = 1_000_000_000L / PER_SECOND;

  /** By user number, the time at which the bucket is full again. */
  private final TreeMap<Integer, Long> fullNanos = new TreeMap<>();

  /** {@code user} is 0 for a caller that is not a user. It has no limit. */
  boolean allows(int user, long nowNanos) {
    return user == 0 || usedNanos(user, nowNanos) + COST_NANOS <= BURST * COST_NANOS;
  }

  void charge(int user, long nowNanos) {
    fullNanos.put(user, nowNanos + usedNanos(user, nowNanos) + COST_NANOS);
  }

  private long usedNanos(int user, long nowNanos) {
    return Math.max(0, fullNanos.getOrDefault(user, nowNanos) - nowNanos);
  }
}
