package io.flotilla.shardkv.move;

import java.util.function.LongSupplier;

/**
 * Bounds the bytes of pieces that a node has under way over long links, for all its shards
 * together. The window grows while the distance explains their time, and shrinks when they wait in
 * a queue, where the writes of clients would wait too. Owned by the loop.
 */
final class PieceWindow {
  /** As much as a log may have under way to one follower. */
  private static final int BYTES_MAX = 4 << 20;

  private static final int FIRST_BYTES = 128 << 10;

  /** A piece needs two round trips, to the leader and to its followers. */
  private static final int FREE_ROUND_TRIPS = 3;

  private final LongSupplier distance;
  private long sizeBytes = FIRST_BYTES;
  private long underWayBytes;

  PieceWindow(LongSupplier distance) {
    this.distance = distance;
  }

  /** Whether the distance alone would keep a copy from its share, if it waited for each answer. */
  boolean isLong() {
    return 2 * distance.getAsLong() > CopyPlan.SHARE_NANOS;
  }

  boolean isFull() {
    return underWayBytes > sizeBytes && isLong();
  }

  void sent(int bytes) {
    underWayBytes += bytes;
  }

  /** A piece has ended after {@code tripNanos}. The destination may not have taken it. */
  void ended(int bytes, long tripNanos, boolean isTaken) {
    underWayBytes -= bytes;
    boolean isTooSmall = isTaken && tripNanos < FREE_ROUND_TRIPS * distance.getAsLong();
    sizeBytes = Math.max(0, Math.min(BYTES_MAX, sizeBytes + (isTooSmall ? bytes : -bytes)));
  }
}
