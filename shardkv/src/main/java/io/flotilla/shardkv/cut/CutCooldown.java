package io.flotilla.shardkv.cut;

/**
 * The time for which a node serves its writers before it takes part in the next attempt. It is ten
 * times the pause before. A part of a long rest may be owed, so that one slow cut does not hold up
 * all feeds. Pure.
 */
final class CutCooldown {
  private static final int FACTOR = 10;

  /** The part of a rest above this is owed. */
  private static final long AT_ONCE_NANOS_MAX = 2_000_000_000L;

  /** The rest after the longest drain and hold. */
  private static final long OWED_NANOS_MAX = FACTOR * 2 * LeaderRounds.LIMIT_NANOS_MAX;

  private long endNanos;
  private long paidAtNanos;

  CutCooldown(long nowNanos) {
    this.endNanos = nowNanos;
    this.paidAtNanos = nowNanos;
  }

  /** A pause of {@code nanos} has ended just now. */
  void afterPause(long nowNanos, long nanos) {
    long due = FACTOR * nanos;
    long unpaid = Math.max(0, paidAtNanos - (nowNanos - nanos)) + due;
    long least = leftNanos(nowNanos) + Math.min(due, AT_ONCE_NANOS_MAX);
    paidAtNanos = nowNanos + unpaid;
    endNanos = nowNanos + Math.max(least, unpaid - OWED_NANOS_MAX);
  }

  long leftNanos(long nowNanos) {
    return Math.max(0, endNanos - nowNanos);
  }
}
