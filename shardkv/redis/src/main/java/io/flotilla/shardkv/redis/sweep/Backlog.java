package io.flotilla.shardkv.redis.sweep;

import com.google.protobuf.ByteString;
import io.flotilla.base.Meter;

/** Counts and bounds the keys that wait in all {@link PageReaper}s of a node. Owned by the loop. */
final class Backlog {
  /** What a waiting key takes beside its own bytes and those of its range. */
  private static final int ENTRY_BYTES = 256;

  private final Meter meter;
  private final long bytesMax;
  private int keys;
  private long bytes;

  Backlog(Meter meter, long bytesMax) {
    this.bytesMax = bytesMax;
    this.meter = meter;
  }

  boolean isFull() {
    return bytes >= bytesMax;
  }

  /** {@code change} is 1 for a key that begins to wait, and -1 for one that is done. */
  void count(ByteString key, int change) {
    keys += change;
    bytes += change * (ENTRY_BYTES + 3L * key.size());
    meter.gauge("flotilla_redis_sweep_backlog_keys", keys);
  }
}
