package io.flotilla.raft.wal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds where in a log no batch can be read, and which numbers the batches had that stood there.
 */
final class Gaps implements SegmentScan.Visitor {
  private static final long UNKNOWN = 0;

  private final LogWatermarks watermarks;
  private final List<Patch> patches = new ArrayList<>();
  private final List<Replay.Taken> unsynced = new ArrayList<>();

  /** What was passed since the last whole batch; the last one goes on. */
  private final List<Space> spaces = new ArrayList<>();

  private long nextBatch;
  private long lastNamed;

  /** Where no batch is, perhaps no byte. */
  private record Space(Segment segment, int from, int to) {
    boolean hasRemains() {
      return to > from;
    }
  }

  /**
   * What one batch will stand for: all that was damaged in one place.
   *
   * @param length of what is left there; 0 if that is nothing
   * @param first the first number that is missing
   * @param last the last one
   * @param records how many records there were before the next whole batch
   */
  record Patch(Segment segment, int offset, int length, long first, long last, long records) {}

  /**
   * Looks for gaps in a log whose first segment is {@code firstId}.
   *
   * @param watermarks what all of its batches say together
   */
  Gaps(long firstId, LogWatermarks watermarks) {
    this.watermarks = watermarks;
    this.nextBatch = firstId == 1 ? 1 : UNKNOWN;
  }

  @Override
  public void begin(Segment segment) {
    segment.readAgain();
    spaces.add(new Space(segment, 0, 0));
  }

  @Override
  public void batch(BatchHeader header, ByteBuffer buffer, int at) {
    int offset = (int) header.offset();
    int end = offset + header.length();
    Segment segment = reach(offset);
    close(header.first() - 1, header.recordsBefore());
    nextBatch = header.number() + 1;
    spaces.add(new Space(segment, end, end));
    if (header.number() > watermarks.syncedThrough()) {
      unsynced.add(new Replay.Taken(segment, offset, header.length(), header.number()));
    }
  }

  @Override
  public void broken(BatchHeader header) {
    lastNamed = Math.max(lastNamed, header.number());
  }

  @Override
  public void end(int end) {
    // Where nothing can be read, one batch has been all the same: no segment is without.
    Segment segment = reach(Math.max(end, BatchHeader.ALIGN));
    segment.continueAt(spaces.get(spaces.size() - 1).to);
  }

  /** What was found, when every segment was scanned. Remains at the end count as a batch. */
  List<Patch> found() {
    if (spaces.stream().anyMatch(Space::hasRemains)) {
      long last = Math.max(nextBatch, lastNamed);
      close(last, watermarks.records());
      nextBatch = last + 1;
    }
    return List.copyOf(patches);
  }

  /** The last batch there is or was. */
  long lastBatch() {
    return nextBatch - 1;
  }

  /** Whole batches that no other calls synced. */
  List<Replay.Taken> unsynced() {
    return unsynced;
  }

  /** The space that was begun last ends at {@code to}, or where it began. */
  private Segment reach(int to) {
    Space space = spaces.remove(spaces.size() - 1);
    spaces.add(new Space(space.segment, space.from, Math.max(space.from, to)));
    return space.segment;
  }

  /**
   * A whole batch follows {@code last}, or nothing does. How many of the missing ones stood in
   * which of several segments cannot be told: the first gets what the others leave.
   */
  private void close(long last, long records) {
    boolean isBeginning = spaces.size() == 1 && !spaces.get(0).hasRemains();
    if (nextBatch == UNKNOWN && isBeginning) {
      nextBatch = last + 1;
    }
    long number = last;
    for (int i = spaces.size() - 1; i > 0 && number >= nextBatch; i--) {
      if (spaces.get(i).hasRemains()) {
        patch(spaces.get(i), number, number, records);
        number--;
      }
    }
    if (number >= nextBatch) {
      patch(spaces.get(0), nextBatch == UNKNOWN ? number : nextBatch, number, records);
    }
    spaces.clear();
  }

  private void patch(Space space, long first, long last, long records) {
    int length = space.to - space.from;
    patches.add(new Patch(space.segment, space.from, length, first, last, records));
  }
}
