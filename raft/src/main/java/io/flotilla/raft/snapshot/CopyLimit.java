package io.flotilla.raft.snapshot;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.TokenBucket;

/**
 * The rate that an operator allows one node for all the copies that it sends, which are snapshots
 * and moving shards. Each sender decides which of its bytes may wait. Owned by the loop.
 */
public final class CopyLimit {
  /** A sender asks again after this long, because the rate or its own urgency may have changed. */
  private static final long WAIT_NANOS_MAX = 50_000_000;

  private final EventLoop loop;
  private TokenBucket bucket = new TokenBucket();
  private long bytesPerSecond;

  public CopyLimit(EventLoop loop) {
    this.loop = loop;
  }

  /** Sets the bytes a second, or no limit with 0. The debt of an earlier rate ends. */
  public void setRate(long rate) {
    if (rate != bytesPerSecond) {
      bytesPerSecond = rate;
      bucket = new TokenBucket();
    }
  }

  public boolean hasRate() {
    return bytesPerSecond > 0;
  }

  /** When to ask again; 0 if a copy may send now. */
  public long waitNanos() {
    return Math.min(WAIT_NANOS_MAX, bucket.debtNanos(loop.nanoTime()));
  }

  public void charge(int bytes) {
    if (hasRate()) {
      bucket.take(loop.nanoTime(), bytes, bytesPerSecond);
    }
  }
}
