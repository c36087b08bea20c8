package io.flotilla.shardkv.service.call;

import io.flotilla.base.Meter;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Scope;
import io.flotilla.shardkv.top.LoadMeter;
import java.util.Arrays;

/**
 * Counts this node's client operations per shard, over about the last minute.
 *
 * <p>The sum over all nodes is a shard's load, even if its leader or group has just changed. Owned
 * by the loop.
 */
public final class Traffic {
  private static final long WINDOW_NANOS = 10_000_000_000L;
  private static final int WINDOWS = 6;

  /** The node counts as idle after this long without an operation. */
  private static final long PAUSE_NANOS = 50_000_000;

  /** A range delete at full speed delays others, whose calls then come less often. */
  private static final long LONG_PAUSE_NANOS = 250_000_000;

  private final EventLoop loop;
  private final LoadMeter load;
  private int[][] windows = new int[WINDOWS][0];
  private int latest;
  private long askedNanos;

  public Traffic(EventLoop loop) {
    this.loop = loop;
    this.load = new LoadMeter(loop::nanoTime);
    this.askedNanos = loop.nanoTime() - LONG_PAUSE_NANOS;
  }

  /** Rotates the windows until {@code scope} is closed. */
  public void start(Scope scope, Meter meter) {
    scope.every(WINDOW_NANOS, () -> turn(meter));
  }

  /** What the calls cost. */
  public LoadMeter load() {
    return load;
  }

  /** How many shards are counted. */
  public int shards() {
    return windows[latest].length;
  }

  /** Operations on {@code shard}. */
  public long operations(int shard) {
    long sum = 0;
    for (int[] window : windows) {
      sum += window[shard];
    }
    return sum;
  }

  /** Whether clients use this node now. */
  public boolean isActive() {
    return loop.nanoTime() - askedNanos < PAUSE_NANOS;
  }

  /** Whether range deletes have the node to themselves. */
  public boolean isLongIdle() {
    return loop.nanoTime() - askedNanos >= LONG_PAUSE_NANOS;
  }

  /** The map says how many shards there are; that never changes. */
  public void cover(int shards) {
    if (shards() != shards) {
      windows = new int[WINDOWS][shards];
      load.cover(shards);
    }
  }

  public void count(int shard) {
    windows[latest][shard]++;
    askedNanos = loop.nanoTime();
  }

  /** The step of a range delete is load, but nothing yields to it. */
  public void countStep(int shard) {
    windows[latest][shard]++;
  }

  private void turn(Meter meter) {
    meter.count("flotilla_shard_operations_total", Arrays.stream(windows[latest]).sum());
    load.update();
    latest = (latest + 1) % WINDOWS;
    Arrays.fill(windows[latest], 0);
  }
}
