package io.flotilla.raft.core;

/**
 * AppendEntries sent to one peer and not acknowledged, bounded in messages and in bytes; a ring. An
 * acknowledgement names the last index of a message and settles every message up to it, so a lost
 * acknowledgement is made good by the next one.
 */
final class Inflights {
  private static final int CAPACITY_MIN = 4;

  private final int maxMessages;
  private final long maxBytes;
  private long[] lastIndices = new long[CAPACITY_MIN];
  private long[] sizes = new long[CAPACITY_MIN];
  private int first;
  private int count;
  private long bytes;

  Inflights(int maxMessages, long maxBytes) {
    this.maxMessages = maxMessages;
    this.maxBytes = maxBytes;
  }

  /** Whether no further message may be sent. */
  boolean full() {
    return count >= maxMessages || bytes >= maxBytes;
  }

  int count() {
    return count;
  }

  long bytes() {
    return bytes;
  }

  /** A message that ends at {@code lastIndex} has been sent. */
  void add(long lastIndex, long size) {
    if (count == lastIndices.length) {
      lastIndices = doubled(lastIndices);
      sizes = doubled(sizes);
      first = 0;
    }
    int slot = (first + count) % lastIndices.length;
    lastIndices[slot] = lastIndex;
    sizes[slot] = size;
    bytes += size;
    count++;
  }

  /** Everything up to {@code index} has arrived. */
  void settleThrough(long index) {
    while (count > 0 && lastIndices[first] <= index) {
      bytes -= sizes[first];
      first = (first + 1) % lastIndices.length;
      count--;
    }
  }

  void clear() {
    first = 0;
    count = 0;
    bytes = 0;
  }

  /** Copies a full ring, in order, into one of twice the size. Most peers need a small one. */
  private long[] doubled(long[] ring) {
    long[] larger = new long[2 * ring.length];
    System.arraycopy(ring, first, larger, 0, ring.length - first);
    System.arraycopy(ring, 0, larger, ring.length - first, first);
    return larger;
  }
}
