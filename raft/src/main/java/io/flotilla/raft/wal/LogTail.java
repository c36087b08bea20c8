package io.flotilla.raft.wal;

import io.flotilla.base.runtime.DiskException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The end of the log, where batches are written: the segments there are, the one that is written
 * to, and the next one, prepared before it is needed. Log loop only.
 */
final class LogTail {
  private static final int EMPTY_BYTES = BatchHeader.ALIGN;

  private final WalConfig config;
  private final long store;
  private final SegmentFiles files;
  private final Deque<Segment> segments;

  /** Closed segments whose files are not released yet. */
  private final Deque<Long> unneeded = new ArrayDeque<>();

  private Optional<Segment> uninitialized = Optional.empty();
  private long lastBatch;
  private long carriedThrough;
  private LogWatermarks watermarks;

  /** Segments below this one may go: a durable batch says that nobody needs them. */
  private long firstKept;

  /**
   * Disk calls that are already counted as made. A copy-on-write file system can refuse them within
   * claimed space; nothing else is written before they have been repeated.
   */
  private final Deque<Step> unfinished = new ArrayDeque<>();

  /** A call that can be repeated after it met a full disk. */
  private interface Step {
    void run() throws DiskException;
  }

  /**
   * Where a recovered log goes on: everything up to {@code lastBatch} is durable.
   *
   * @param found what its batches say
   */
  LogTail(
      WalConfig config,
      long store,
      SegmentFiles files,
      List<Segment> segments,
      long lastBatch,
      LogWatermarks found) {
    this.config = config;
    this.store = store;
    this.files = files;
    this.segments = new ArrayDeque<>(segments);
    this.lastBatch = lastBatch;
    this.firstKept = oldest().id();
    this.watermarks = found.endingWith(current().id()).synced(lastBatch, firstKept);
  }

  /** The segment the next batch goes to, once there is room. */
  Segment current() {
    return segments.getLast();
  }

  Segment oldest() {
    return segments.getFirst();
  }

  List<Segment> segments() {
    return List.copyOf(segments);
  }

  int segmentCount() {
    return segments.size();
  }

  /** The number of the batch written last. */
  long lastBatch() {
    return lastBatch;
  }

  /** What the next batch will say of the rest of the log. */
  LogWatermarks watermarks() {
    return watermarks;
  }

  /**
   * Claims space for a batch, and behind it what {@link #hasReserve} promises; after a full disk it
   * may be asked again, after {@link #finish}.
   */
  void makeRoom(int batchLength) throws DiskException {
    int length = batchLength + config.carryBytes();
    if (!fits(length)) {
      goOnIn(prepareNext(Math.max(length + EMPTY_BYTES, config.aheadBytes())));
    }
    claim(current(), current().position() + length);
  }

  /** Whether a batch can be written without claiming anything, and {@link #confirm} behind it. */
  boolean hasReserve(int length) {
    return isClaimed(length + EMPTY_BYTES);
  }

  /**
   * Writes a batch into the room made for it, syncs it and clears it. After a full disk it is
   * durable once {@link #finish} succeeds.
   */
  void write(Batch batch, LogIndex index) throws DiskException {
    batch.enter(index, current());
    watermarks = watermarks.with(batch.records(), batch.highestTerm());
    lastBatch++;
    carriedThrough = watermarks.syncedThrough();
    int length = batch.length();
    int zeros = current().restOfPage(length);
    ByteBuffer sealed = batch.seal(lastBatch, place(current()), zeros);
    batch.clear();
    unfinished.add(() -> current().write(sealed.duplicate(), length));
    unfinished.add(() -> sync(current()));
    finish();
  }

  /** Whether a full disk has interrupted a write. */
  boolean isStalled() {
    return !unfinished.isEmpty();
  }

  /** Completes what a full disk has interrupted. */
  void finish() throws DiskException {
    try {
      while (isStalled()) {
        unfinished.element().run();
        unfinished.remove();
      }
    } catch (DiskException.Full full) {
      files.giveBackBelow(Long.MAX_VALUE);
      throw full;
    }
  }

  /** Whether the disk has too little free space for the log to grow. */
  boolean isShortOfSpace() throws DiskException {
    return files.isFreeSpaceBelow(config.spareBytes() + config.aheadBytes());
  }

  /** Says, durably, that all that was written is durable. */
  void confirm() throws DiskException {
    if (!isClaimed(EMPTY_BYTES)) {
      makeRoom(EMPTY_BYTES);
    }
    writeEmpty();
    sync(current());
  }

  /**
   * Writes an empty batch that says what is synced, unless that is on disk already. It is not
   * synced itself: if it survives, damage to the batch before it is told from a torn write.
   */
  void writeIdle() throws DiskException {
    if (carriedThrough < watermarks.syncedThrough() && hasReserve(EMPTY_BYTES)) {
      writeEmpty();
    }
  }

  /** Claims what the next batches will need; a full disk is met when it is really needed. */
  void claimAhead() throws DiskException {
    try {
      int ahead = config.aheadBytes();
      claim(current(), Math.min(config.segmentBytes(), current().position() + ahead));
      if (!fits(ahead)) {
        prepareNext(ahead);
      }
    } catch (DiskException.Full full) {
      // Asked again by makeRoom, which has somebody to keep waiting.
    }
  }

  /** Something is not needed any more though nothing was written that says so. */
  void unpinned() {
    // The sync of a stalled batch must find the claims that the batch was sealed with.
    if (!isStalled()) {
      watermarks = watermarks.synced(watermarks.syncedThrough(), firstPinned());
    }
  }

  /** Lets go of the segments that hold nothing of any group, once that is written down. */
  void deleteUnneeded() throws DiskException {
    if (firstKept < watermarks.firstSegment() && isClaimed(EMPTY_BYTES)) {
      confirm();
    }
    while (oldest().id() < firstKept) {
      Segment segment = segments.removeFirst();
      segment.close();
      unneeded.add(segment.id());
    }
    if (!unneeded.isEmpty()) {
      files.release(unneeded, config.spareBytes());
    }
  }

  void close() {
    segments.forEach(Segment::close);
    uninitialized.ifPresent(Segment::close);
  }

  /**
   * Goes on in {@code next}, which gets its name with a durable batch in it; and the last batch of
   * the segment before says that there is another. So a last segment that is gone, or of which
   * nothing can be read, is missed.
   */
  private void goOnIn(Segment next) throws DiskException {
    Segment full = current();
    full.claim(full.position() + EMPTY_BYTES, EMPTY_BYTES, Integer.MAX_VALUE);
    watermarks = watermarks.endingWith(next.id());
    unfinished.add(() -> next.write(BatchHeader.empty(EMPTY_BYTES, lastBatch + 2, place(next))));
    unfinished.add(next::sync);
    unfinished.add(() -> files.bear(next));
    unfinished.add(
        () -> {
          full.write(BatchHeader.empty(EMPTY_BYTES, lastBatch + 1, place(full)));
          uninitialized = Optional.empty();
          segments.addLast(next);
          lastBatch += 2;
          sync(full);
        });
    finish();
  }

  private boolean isClaimed(int length) {
    return current().position() + length <= current().claimed();
  }

  private boolean fits(int length) {
    return current().position() + length <= config.segmentBytes();
  }

  private void writeEmpty() throws DiskException {
    current().write(BatchHeader.empty(EMPTY_BYTES, lastBatch + 1, place(current())));
    lastBatch++;
    carriedThrough = watermarks.syncedThrough();
  }

  private BatchHeader.Place place(Segment segment) {
    return new BatchHeader.Place(store, segment.id(), segment.position(), watermarks);
  }

  /**
   * Makes the last batch durable, and only then counts on it: what it has copied out of a segment
   * would be lost with it if the segment went first.
   */
  private void sync(Segment segment) throws DiskException {
    long told = watermarks.firstSegment();
    segment.sync();
    firstKept = told;
    watermarks = watermarks.synced(lastBatch, firstPinned());
  }

  private long firstPinned() {
    for (Segment segment : segments) {
      if (segment.isPinned()) {
        return segment.id();
      }
    }
    return current().id();
  }

  private Segment prepareNext(int bytes) throws DiskException {
    if (uninitialized.isEmpty()) {
      uninitialized =
          Optional.of(files.createUninitialized(current().id() + 1, config.spareBytes()));
    }
    Segment next = uninitialized.get();
    claim(next, bytes);
    return next;
  }

  private void claim(Segment segment, int needed) throws DiskException {
    if (segment.claimed() < needed) {
      // With one segment no checkpoint could free anything: only a second one lets the first go.
      long spare = segments.size() > 1 ? config.spareBytes() : 0;
      files.leave(spare + needed - segment.claimed());
    }
    segment.claim(needed, config.aheadBytes(), config.segmentBytes());
  }
}
