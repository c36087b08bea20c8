package io.flotilla.shardkv.service;

/**
 * Keeps bulk work of this node below a rate, so that operations on single keys keep most of its
 * disks and cores. Owned by the loop.
 */
public final class Pace {
  private static final long SECOND_NANOS = 1_000_000_000L;

  private final long bytesPerSecond;
  private long freeAtNanos;

  /** At most {@code bytesPerSecond} on average, at most 1 GB. */
  public Pace(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** How long to wait before anything more is sent. */
  public long delayNanos(long nowNanos) {
    return Math.max(0, freeAtNanos - nowNanos);
  }

  /** Accounts for sent bytes. */
  public void sent(long nowNanos, int bytes) {
    freeAtNanos = Math.max(freeAtNanos, nowNanos) + bytes * SECOND_NANOS / bytesPerSecond;
  }
}
