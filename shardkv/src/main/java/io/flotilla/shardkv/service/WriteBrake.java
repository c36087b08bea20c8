package io.flotilla.shardkv.service;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.TokenBucket;
import io.flotilla.shardkv.rules.MoveSizes;
import io.flotilla.shardkv.rules.Phase;
import io.flotilla.shardkv.rules.ShardState;

/**
 * Delays writes that outpace the copy of their shard, which would otherwise never finish, or the
 * node's checkpoints and merges, which would otherwise stall all writers at once. The delay and the
 * number of delayed writes are bounded. Owned by the loop.
 */
final class WriteBrake {
  private static final long DELAY_NANOS_MAX = 100_000_000;
  private static final int WAITING_MAX = 4_096;

  /** Under the least pressure, a node takes 250 MB a second. */
  private static final double NANOS_A_BYTE_MIN = 4;

  /** The pace is halved so often until the pressure is 1. */
  private static final int HALVINGS = 7;

  /** What a row costs beside its request. */
  private static final int ROW_BYTES = 128;

  private static final long PACED_NANOS_MAX = 200_000_000;

  /** Writes may be this far ahead of the pace, so that light writers never wait. */
  private static final long BURST_NANOS = 5_000_000;

  private final EventLoop loop;
  private final TokenBucket pace = new TokenBucket();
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

  /**
   * The delay for a write of so many bytes, under a {@link Shortages#pressure} above 0. Pressure
   * falls when the pace is below what the files take, so the pace settles there by itself.
   */
  long paceNanos(double pressure, int bytes) {
    long now = loop.nanoTime();
    long before = pace.debtNanos(now);
    double nanosAByte = NANOS_A_BYTE_MIN * StrictMath.pow(2, HALVINGS * pressure);
    pace.charge(now, Math.min(PACED_NANOS_MAX - before, (long) (nanosAByte * (bytes + ROW_BYTES))));
    return Math.max(0, before - BURST_NANOS);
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
