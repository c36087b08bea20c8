package io.flotilla.raft.wal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Takes batches into an index for as long as their numbers continue, and notes what every batch
 * says, also behind a gap: what it calls synced decides what the gap means.
 */
final class Replay implements SegmentScan.Visitor {
  private static final long UNKNOWN = 0;

  private final SegmentFiles files;
  private final LogIndex index = new LogIndex();
  private final List<Scanned> scanned = new ArrayList<>();
  private final List<Taken> unsynced = new ArrayList<>();
  private Optional<Segment> current = Optional.empty();
  private Optional<Segment> lastTaken = Optional.empty();
  private Optional<Segment> lastHeard = Optional.empty();
  private long nextBatch;
  private long records;
  private LogWatermarks watermarks = LogWatermarks.NONE;
  private boolean sawGap;

  /** Whether the last batch taken says that the log goes on in another segment. */
  private boolean isFull;

  /** A segment and where the last batch ends of which anything is known. */
  private record Scanned(Segment segment, int end) {}

  /** A batch that was taken, and where it stands. */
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
    hear(header);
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
        String what = "record of a kind or length that cannot be";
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
    hear(header); // That it is damaged is found by the number that is missing.
  }

  private void hear(BatchHeader header) {
    watermarks = watermarks.and(header.watermarks());
    lastHeard = current;
  }

  LogIndex index() {
    return index;
  }

  /** What all batches found say together. */
  LogWatermarks watermarks() {
    return watermarks;
  }

  /** What can be said once all that was not taken is dropped. */
  LogWatermarks watermarksOfTaken() {
    return watermarks.before(nextBatch, records);
  }

  /** Batches taken that no batch calls synced: the last one or two. */
  List<Taken> unsynced() {
    unsynced.removeIf(taken -> taken.number() <= watermarks.syncedThrough());
    return unsynced;
  }

  /** The last segment in which any batch says something. */
  Optional<Segment> lastHeard() {
    return lastHeard;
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

  /** Whether only segments that the log has moved past are not as they were written. */
  boolean isUnneeded() {
    return watermarks.firstSegment() > brokeIn();
  }

  /** The segment behind whose last batch taken something is missing, if anything is. */
  private long brokeIn() {
    return sawGap ? lastTaken().id() : Long.MAX_VALUE;
  }

  /** Whether the batch that would have come next is known to have been synced. */
  boolean isRot() {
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

  /** Behind the last batch taken, or at the start of the next segment if that was the last. */
  Break broke() {
    Segment last = lastTaken();
    boolean isBegun = endOf(last) > last.position();
    return isBegun || !isFull ? new Break(last.id(), last.position()) : new Break(last.id() + 1, 0);
  }
}
