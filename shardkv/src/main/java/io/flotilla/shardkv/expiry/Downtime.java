package io.flotilla.shardkv.expiry;

/**
 * A span in which a group served no calls, as far as this node knows.
 *
 * @param endNanos on this node's monotonic clock
 */
public record Downtime(long endNanos, long lengthMillis) {
  long millisAgo(long nanos) {
    return (nanos - endNanos) / 1_000_000;
  }

  /** Whether it gives every lease at least as much time as {@code other}. */
  boolean covers(Downtime other) {
    return endNanos >= other.endNanos && lengthMillis >= other.lengthMillis;
  }
}
