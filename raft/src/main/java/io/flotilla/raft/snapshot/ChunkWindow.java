package io.flotilla.raft.snapshot;

import java.util.ArrayDeque;

/**
 * The chunks of a snapshot that are under way, and how many there may be. The window grows while
 * chunks take little longer than the fastest one, and shrinks when they wait in a queue. So it
 * fills a long link, and the entries and heartbeats that share the link wait little. Pure.
 */
final class ChunkWindow {
  /** They have at most 4 MiB, as much as the log may have under way to one follower. */
  static final int CHUNKS_MAX = 16;

  /** On a shorter link, one chunk at a time is about as fast as the disks. */
  private static final long LONG_TRIP_NANOS = 5_000_000;

  /** A chunk may take twice as long as the fastest one, but no more than this longer. */
  private static final long QUEUE_NANOS_MAX = 50_000_000;

  /**
   * After a loss, so many chunks go one at a time. A follower of release 0.5 drops each chunk that
   * arrives while it writes, and answers to repeated chunks would pass for fast trips.
   */
  private static final int CAUTIOUS_CHUNKS = 2 * CHUNKS_MAX;

  private record Chunk(long end, long sentNanos) {}

  private final ArrayDeque<Chunk> underWay = new ArrayDeque<>();
  private long stagedOffset;
  private long fastestNanos = Long.MAX_VALUE;
  private int size = 1;
  private int cautiousChunks;

  /** The follower has all bytes before this offset. */
  long stagedOffset() {
    return stagedOffset;
  }

  /** Where the next chunk begins. */
  long nextOffset() {
    return underWay.isEmpty() ? stagedOffset : underWay.getLast().end();
  }

  /** Whether to send a chunk now. An empty one at the end asks how the installation stands. */
  boolean hasRoom(long length) {
    return underWay.isEmpty() || (underWay.size() < size && nextOffset() < length);
  }

  void sent(int bytes, long nowNanos) {
    underWay.add(new Chunk(nextOffset() + bytes, nowNanos));
  }

  /** The follower has named a new offset. It may have skipped bytes that it had, or lost some. */
  void staged(long offset, long nowNanos) {
    stagedOffset = offset;
    while (!underWay.isEmpty()) {
      Chunk first = underWay.remove();
      if (first.end() == offset) {
        adapt(nowNanos - first.sentNanos());
        return;
      }
    }
  }

  /** The follower has refused a chunk, and so it refuses all that were sent after that one. */
  void refused() {
    if (underWay.size() > 1) {
      Chunk first = underWay.element();
      lost();
      underWay.add(first);
    }
  }

  /** Forgets the chunks under way, so that they are sent again. */
  void lost() {
    underWay.clear();
    cautiousChunks = size > 1 ? CAUTIOUS_CHUNKS : Math.max(1, cautiousChunks);
    size = 1;
  }

  private void adapt(long tripNanos) {
    if (cautiousChunks > 0) {
      cautiousChunks--;
      return;
    }
    fastestNanos = Math.min(fastestNanos, tripNanos);
    boolean isTooSmall =
        fastestNanos >= LONG_TRIP_NANOS
            && tripNanos - fastestNanos < Math.min(fastestNanos, QUEUE_NANOS_MAX);
    size = isTooSmall ? Math.min(CHUNKS_MAX, size + 1) : Math.max(1, size - 1);
  }
}
