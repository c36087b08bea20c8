package io.flotilla.shardkv.rules.command;

/**
 * A span in which the owners of leases could not renew them, as a leader has seen it.
 *
 * @param end in milliseconds since 1970
 */
public record Outage(long end, long lengthMillis) {
  /** A command names no more outages than this. */
  public static final int COUNT_MAX = 8;

  /** A lease with this TTL does not end before the result. */
  public long graceUntil(long ttlMillis) {
    return end + Math.min(ttlMillis, lengthMillis);
  }
}
