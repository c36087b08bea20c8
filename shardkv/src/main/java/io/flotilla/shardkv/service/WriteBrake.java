package io.flotilla.shardkv.service;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.rules.MoveSizes;
import io.flotilla.shardkv.rules.Phase;
import io.flotilla.shardkv.rules.ShardState;

/**
 * Delays writes to an exporting shard when they outpace the copy, which would otherwise never
 * finish. The delay and the number of delayed writes are bounded. Owned by the loop.
 */
final class WriteBrake {
  private static final long DELAY_NANOS_MAX = 100_000_000;
  private static final int WAITING_MAX = 4_096;

  private final EventLoop loop;
  private int waiting;

  WriteBrake(EventLoop loop) {
    this.loop = loop;
  }

  /** The delay for a write: zero until the change log is half full, then growing linearly. */
  static long delayNanos(ShardState state, MoveSizes sizes) {
    long bytes = state.transit().changes().bytes();
    long over = 2 * bytes - sizes.changeBytes();
    if (state.phase() != Phase.EXPORTING || state.transit().isStuck() || over <= 0) {
      return 0;
    }
    return Math.min(DELAY_NANOS_MAX, DELAY_NANOS_MAX * over / sizes.changeBytes());
  }

  /** Runs {@code write} after a while; false if too many wait already. */
  boolean delay(long delayNanos, Runnable write) {
    if (waiting >= WAITING_MAX) {
      return false;
    }
    waiting++;
    loop.schedule(
        delayNanos,
        () -> {
          waiting--;
          write.run();
        });
    return true;
  }
}
