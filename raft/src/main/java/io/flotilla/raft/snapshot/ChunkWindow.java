package io.flotilla.raft.snapshot;

import io.flotilla.base.rpc.CongestionWindow;
import java.util.ArrayDeque;

/** The chunks of a snapshot that are under way, within a {@link CongestionWindow}. Pure. */
final class ChunkWindow {
  static final int CHUNKS_MAX = CongestionWindow.BYTES_MAX / OutgoingSnapshot.CHUNK_BYTES_MAX;

  /** On a shorter link, one chunk at a time is about as fast as the disks. */
  private static final long LONG_TRIP_NANOS = 5_000_000;

  /** A chunk may take twice as long as the fastest one, but no more than this longer. */
  private static final long QUEUE_NANOS_MAX = 50_000_000;

  /**
   * After a loss, so many chunks go one at a time. Answers to repeated chunks would pass for fast
   * trips.
   */
  private static final int CAUTIOUS_CHUNKS = 2 * CHUNKS_MAX;

  private record Chunk(long end, long sentNanos) {}

  private final ArrayDeque<Chunk> underWay = new ArrayDeque<>();
  private final CongestionWindow window = new CongestionWindow(1, CHUNKS_MAX);
  private long stagedOffset;
  private long fastestNanos = Long.MAX_VALUE;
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
    return underWay.isEmpty() || (window.hasRoom(underWay.size()) && nextOffset() < length);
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
    cautiousChunks = window.hasRoom(1) ? CAUTIOUS_CHUNKS : Math.max(1, cautiousChunks);
    window.ended(CHUNKS_MAX, false);
  }

  private void adapt(long tripNanos) {
    if (cautiousChunks > 0) {
      cautiousChunks--;
      return;
    }
    fastestNanos = Math.min(fastestNanos, tripNanos);
    boolean wasFast =
        fastestNanos >= LONG_TRIP_NANOS
            && tripNanos - fastestNanos < Math.min(fastestNanos, QUEUE_NANOS_MAX);
    window.ended(1, wasFast);
  }
}
