package io.flotilla.shardkv.service.queue;

import io.flotilla.base.runtime.TokenBucket;

/**
 * Keeps work below a rate, and lets small work pass while large work waits for its debt. Small work
 * adds to that debt too, and the order of a {@link FairQueue} keeps it from starving the large.
 */
public final class Pacer {
  /** Work of up to so many bytes is small. */
  static final int SMALL_BYTES = 32 << 10;

  private final TokenBucket all = new TokenBucket();
  private final TokenBucket small = new TokenBucket();

  /** How long work that is expected to have {@code bytes} must wait. */
  public long debtNanos(long nowNanos, long bytes) {
    return (bytes <= SMALL_BYTES ? small : all).debtNanos(nowNanos);
  }

  /**
   * Counts work that was expected to have {@code bytes}, and has used {@code nanos} of the rate.
   */
  public void charge(long nowNanos, long bytes, long nanos) {
    all.charge(nowNanos, nanos);
    if (bytes <= SMALL_BYTES) {
      small.charge(nowNanos, nanos);
    }
  }
}
