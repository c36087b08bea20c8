package io.flotilla.raft.wal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Indexes batches while their numbers are consecutive. Collects the watermarks of all batches, also
 * after a gap: they decide whether the gap is a torn write or corruption.
 */
final class Replay implements SegmentScan.Visitor {
  private static final long UNKNOWN = 0;

  private final SegmentFiles files;
  private final LogIndex index = new LogIndex();
  private final List<Scanned> scanned = new ArrayList<>();
  private final List<Taken> unsynced = new ArrayList<>();
  private Optional<Segment> current = Optional.empty();
  private Optional<Segment> lastTaken = Optional.empty();
  private Optional<Segment> lastWithHeader = Optional.empty();
  private long nextBatch;
  private long records;
  private LogWatermarks watermarks = LogWatermarks.NONE;
  private boolean sawGap;

  /** Whether the last replayed batch points to a following segment. */
  private boolean isFull;

  /** A segment and the end of its last batch with an intact header. */
  private record Scanned(Segment segment, int end) {}

  /** The location of a replayed batch. */
  record Taken(Segment segment, int offset, int length, long number) {}

  /** Where the batch that was not found should begin. */
  record Break(long segment, long offset) {}

  /** Reads a log whose first segment is {@code firstId}. */
  Replay(SegmentFiles files, long firstId) {
    this.files = files;
    this.nextBatch = firstId == 1 ? 1 : UNKNOWN;
  }

  @Override
  public void begin(Segment segment) {
    segment.readAgain();
    index.forgetCovered(0, segment.id());
    current = Optional.of(segment);
    if (lastTaken.isEmpty()) {
      lastTaken = current;
    }
  }

  @Override
  public void end(int end) {
    scanned.add(new Scanned(current.orElseThrow(), end));
  }

  @Override
  public void batch(BatchHeader header, ByteBuffer buffer, int at) throws WalDamage {
    mergeWatermarks(header);
    Segment segment = current.orElseThrow();
    boolean isNext = nextBatch == UNKNOWN ? segment == lastTaken() : header.first() == nextBatch;
    if (sawGap || !isNext || header.offset() != segment.position()) {
      sawGap = true;
      return;
    }
    int record = at + header.bytes();
    for (int i = 0; i < header.records(); i++) {
      long offset = header.offset() + record - at;
      Optional<RecordCodec.View> view = RecordCodec.view(buffer, record, at + header.length());
      if (view.isEmpty()) {
        String what = "record with an invalid kind or length";
        throw new WalDamage(files.path(segment.id()), offset, List.of(), what);
      }
      index.replay(buffer, view.get(), segment, (int) offset);
      record += view.get().bytes();
    }
    unsynced.add(new Taken(segment, (int) header.offset(), header.length(), header.number()));
    unsynced.removeIf(taken -> taken.number() <= watermarks.syncedThrough());
    segment.continueAt((int) header.offset() + header.length());
    nextBatch = header.number() + 1;
    records = header.watermarks().records();
    isFull = header.watermarks().lastSegment() > segment.id();
    lastTaken = current;
  }

  @Override
  public void broken(BatchHeader header) {
    mergeWatermarks(header); // The missing batch number reveals the damage.
  }

  private void mergeWatermarks(BatchHeader header) {
    watermarks = watermarks.and(header.watermarks());
    lastWithHeader = current;
  }

  LogIndex index() {
    return index;
  }

  /** The merged watermarks of all batches found. */
  LogWatermarks watermarks() {
    return watermarks;
  }

  /** The watermarks after all batches that were not replayed are dropped. */
  LogWatermarks watermarksOfTaken() {
    return watermarks.before(nextBatch, records);
  }

  /** Replayed batches above the sync watermark: the last one or two. */
  List<Taken> unsynced() {
    unsynced.removeIf(taken -> taken.number() <= watermarks.syncedThrough());
    return unsynced;
  }

  /** The last segment with an intact batch header. */
  Optional<Segment> lastWithHeader() {
    return lastWithHeader;
  }

  /** The batch that would have come next. */
  long nextBatch() {
    return nextBatch;
  }

  long lastBatch() {
    return nextBatch - 1;
  }

  Segment lastTaken() {
    return lastTaken.orElseThrow();
  }

  /** Whether the first gap is in an obsolete segment. */
  boolean isUnneeded() {
    return watermarks.firstSegment() > brokeIn();
  }

  /** The segment in which replay stopped at a gap, if it did. */
  private long brokeIn() {
    return sawGap ? lastTaken().id() : Long.MAX_VALUE;
  }

  /** Whether the batch that would have come next is known to have been synced. */
  boolean isCorrupt() {
    return nextBatch == UNKNOWN || watermarks.syncedThrough() >= nextBatch;
  }

  int endOf(Segment segment) {
    for (Scanned one : scanned) {
      if (one.segment == segment) {
        return one.end;
      }
    }
    return 0;
  }

  /** Whether anything that was written as part of the log follows the last batch taken. */
  boolean leftovers() {
    boolean behind = false;
    for (Scanned one : scanned) {
      if (one.segment == lastTaken()) {
        behind = true;
      }
      if (behind && one.end > one.segment.position()) {
        return true;
      }
    }
    return false;
  }

  /**
   * The position after the last replayed batch, or the next segment's start if that one is full.
   */
  Break broke() {
    Segment last = lastTaken();
    boolean isBegun = endOf(last) > last.position();
    return isBegun || !isFull ? new Break(last.id(), last.position()) : new Break(last.id() + 1, 0);
  }
}
