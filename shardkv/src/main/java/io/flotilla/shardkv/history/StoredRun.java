package io.flotilla.shardkv.history;

import java.nio.ByteBuffer;

/** The packed changes of a shard after version {@link #from}, up to {@link #to}. */
public final class StoredRun {
  private static final int BYTES_MIN = 256;

  final int shard;
  final long from;
  private long to;
  private ByteBuffer changes;

  /** An empty run that grows. */
  StoredRun(int shard, long from) {
    this.shard = shard;
    this.from = from;
    this.to = from;
    this.changes = ByteBuffer.allocate(BYTES_MIN);
  }

  /** A run that was read. */
  StoredRun(Extent extent, byte[] changes) {
    this.shard = extent.shard();
    this.from = extent.from();
    this.to = extent.to();
    this.changes = ByteBuffer.wrap(changes).position(changes.length);
  }

  /** The shard whose changes these are. */
  public int shard() {
    return shard;
  }

  /** The version before its first change. */
  public long from() {
    return from;
  }

  /** The version of its last change. */
  public long to() {
    return to;
  }

  /** An array that begins with the changes. It must not be changed. */
  public byte[] array() {
    return changes.array();
  }

  int size() {
    return changes.position();
  }

  void add(ByteBuffer change) {
    if (changes.remaining() < change.remaining()) {
      int capacity = Math.max(2 * changes.capacity(), size() + change.remaining());
      changes = ByteBuffer.allocate(capacity).put(changes.flip());
    }
    changes.put(change);
    to++;
  }

  boolean continues(int ofShard, long position) {
    return shard == ofShard && from <= position && position < to;
  }
}
