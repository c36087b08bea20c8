package io.flotilla.shardkv.history;

import java.nio.ByteBuffer;

/**
 * The packed changes of a shard after version {@link #from}, up to {@link #to}, and then their
 * previous values.
 */
public final class StoredRun {
  private static final int BYTES_MIN = 256;

  final int shard;
  final long from;
  private long to;
  private ByteBuffer changes;

  /** Kept apart while the run grows. */
  private ByteBuffer previous = ByteBuffer.allocate(0);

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

  /** The body of a run that was read. It must not be changed. */
  public byte[] array() {
    return changes.array();
  }

  int size() {
    return changes.position() + previous.position();
  }

  /** Release 0.8 stops at the last change, so it never meets the previous values. */
  ByteBuffer body() {
    ByteBuffer own = changes.duplicate().flip();
    return previous.position() == 0
        ? own
        : ByteBuffer.allocate(size()).put(own).put(previous.duplicate().flip()).flip();
  }

  void add(ByteBuffer change, ByteBuffer itsPrevious) {
    changes = extended(changes, change);
    previous = extended(previous, itsPrevious);
    to++;
  }

  private static ByteBuffer extended(ByteBuffer buffer, ByteBuffer more) {
    if (buffer.remaining() >= more.remaining()) {
      return buffer.put(more);
    }
    int capacity = Math.max(2 * buffer.capacity(), buffer.position() + more.remaining());
    return ByteBuffer.allocate(capacity).put(buffer.flip()).put(more);
  }

  boolean continues(int ofShard, long position) {
    return shard == ofShard && from <= position && position < to;
  }
}
