package io.flotilla.raft.wal;

import io.flotilla.base.runtime.DiskException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The writing end of the log: the existing segments, the current one, and the next, which is
 * prepared in advance. Log loop only.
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

  /** Segments below this one may be deleted: a durable batch marks them as obsolete. */
  private long firstKept;

  /** No segment below this one is kept for its {@link CoveredEntries}. */
  private long firstCovered;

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
   * Continues a recovered log that is durable up to {@code lastBatch}.
   *
   * @param found the watermarks of its batches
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

  /** The segment for the next batch, once space is claimed. */
  Segment current() {
    return segments.getLast();
  }

  Segment oldest() {
    return segments.getFirst();
  }

  List<Segment> segments() {
    return List.copyOf(segments);
  }

  /** See {@link LogPresence}. */
  Optional<String> fileFault() {
    return new LogPresence(files, store).fault(segments());
  }

  int segmentCount() {
    return segments.size();
  }

  /** The number of the batch written last. */
  long lastBatch() {
    return lastBatch;
  }

  /** The watermarks for the next batch. */
  LogWatermarks watermarks() {
    return watermarks;
  }

  /**
   * Claims space for a batch plus the {@linkplain #hasReserve reserve}. After a full disk, call
   * {@link #finish} before retrying.
   */
  void claimSpace(int batchLength) throws DiskException {
    claimSpace(batchLength, config.spareBytes());
  }

  /** As {@link #claimSpace}, but leaves no free space to checkpoints. */
  void claimSpareSpace(int batchLength) throws DiskException {
    claimSpace(batchLength, 0);
  }

  private void claimSpace(int batchLength, long spare) throws DiskException {
    int length = batchLength + config.carryBytes();
    if (!fits(length)) {
      rollOverTo(prepareNext(Math.max(length + EMPTY_BYTES, config.aheadBytes()), spare));
    }
    claim(current(), current().position() + length, spare);
  }

  /** Whether the claimed space holds a batch and a following {@link #confirm}. */
  boolean hasReserve(int length) {
    return isClaimed(length + EMPTY_BYTES);
  }

  /**
   * Writes a batch into claimed space, syncs it and clears it. After a full disk it is durable once
   * {@link #finish} succeeds.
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

  /** Writes and syncs an empty batch that records the sync watermark. */
  void confirm() throws DiskException {
    if (!isClaimed(EMPTY_BYTES)) {
      claimSpace(EMPTY_BYTES);
    }
    writeEmpty();
    sync(current());
  }

  /**
   * Writes an empty batch with the sync watermark, unless that is on disk already. It is not
   * synced. If it survives, corruption of the previous batch can be distinguished from a torn
   * write.
   */
  void writeIdle() throws DiskException {
    if (carriedThrough < watermarks.syncedThrough() && hasReserve(EMPTY_BYTES)) {
      writeEmpty();
    }
  }

  /** Claims space for the next batches, unless the disk is full. */
  void claimAhead() throws DiskException {
    try {
      int ahead = config.aheadBytes();
      claim(
          current(),
          Math.min(config.segmentBytes(), current().position() + ahead),
          config.spareBytes());
      if (!fits(ahead)) {
        prepareNext(ahead, config.spareBytes());
      }
    } catch (DiskException.Full full) {
      // Reported when a batch actually needs the space.
    }
  }

  /** Updates the watermarks after records were unpinned without a write. */
  void unpinned() {
    // The sync of a stalled batch must see the watermarks that it was sealed with.
    if (!isStalled()) {
      watermarks = watermarks.synced(watermarks.syncedThrough(), firstPinned());
    }
  }

  /** Stops keeping the segments before the current one for their {@link CoveredEntries}. */
  void releaseCovered() {
    firstCovered = Math.max(firstCovered, current().id());
    unpinned();
  }

  /** Whether later segments are kept for their {@link CoveredEntries}. */
  void keepCovered(boolean isWanted) {
    firstCovered = isWanted ? Math.min(firstCovered, current().id()) : Long.MAX_VALUE;
    unpinned();
  }

  /** Releases unpinned segments, once a durable batch marks them as obsolete. */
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

  /** The space that the log's files take. */
  long fileBytes() {
    return segments.stream().mapToLong(Segment::claimed).sum()
        + uninitialized.map(Segment::claimed).orElse(0)
        + (long) files.reusable() * config.segmentBytes();
  }

  /** Deletes the files that are kept for later segments. */
  void deleteUnused() throws DiskException {
    files.giveBackBelow(Long.MAX_VALUE);
    if (uninitialized.isPresent()) {
      files.deleteUninitialized();
      uninitialized.get().close();
      uninitialized = Optional.empty();
    }
  }

  /**
   * Ends the current segment early, and claims {@code bytes} in a new file. This may take the spare
   * space, because it serves to free more.
   */
  void rollOverEarly(int bytes) throws DiskException {
    deleteUnused();
    files.leave((long) bytes + config.aheadBytes());
    Segment next = files.createUninitialized(current().id() + 1, 0);
    uninitialized = Optional.of(next);
    next.claim(bytes, config.aheadBytes(), config.segmentBytes());
    rollOverTo(next);
  }

  void close() {
    segments.forEach(Segment::close);
    uninitialized.ifPresent(Segment::close);
  }

  /**
   * Switches to {@code next}. The file gets its name only with a durable batch in it, and the old
   * segment's last batch points to it. So recovery detects a missing or empty last segment instead
   * of silently forgetting its votes.
   */
  private void rollOverTo(Segment next) throws DiskException {
    Segment full = current();
    full.claim(full.position() + EMPTY_BYTES, EMPTY_BYTES, Integer.MAX_VALUE);
    watermarks = watermarks.endingWith(next.id());
    unfinished.add(() -> next.write(BatchHeader.empty(EMPTY_BYTES, lastBatch + 2, place(next))));
    unfinished.add(next::sync);
    unfinished.add(() -> files.publish(next));
    unfinished.add(() -> {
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
   * Syncs the last batch, and only then advances the watermarks. A batch must not mark a segment
   * obsolete that it copies records from: if it were torn, both copies would be lost.
   */
  private void sync(Segment segment) throws DiskException {
    long told = watermarks.firstSegment();
    segment.sync();
    firstKept = told;
    watermarks = watermarks.synced(lastBatch, firstPinned());
  }

  /** Covered entries alone never make the log so long that the cleaner starts. */
  private long firstPinned() {
    int newest = Math.min(CoveredEntries.SEGMENTS_MAX, config.maxSegments() - 1);
    long covered = Math.max(firstCovered, current().id() - newest + 1);
    for (Segment segment : segments) {
      if (segment.isPinned() || segment.id() >= covered) {
        return segment.id();
      }
    }
    return current().id();
  }

  private Segment prepareNext(int bytes, long spare) throws DiskException {
    if (uninitialized.isEmpty()) {
      uninitialized = Optional.of(files.createUninitialized(current().id() + 1, spare));
    }
    Segment next = uninitialized.get();
    claim(next, bytes, spare);
    return next;
  }

  private void claim(Segment segment, int needed, long spare) throws DiskException {
    if (segment.claimed() < needed) {
      // No checkpoint can free the only segment, so the log may use the spare space until it has
      // two.
      files.leave((segments.size() > 1 ? spare : 0) + needed - segment.claimed());
    }
    segment.claim(needed, config.aheadBytes(), config.segmentBytes());
  }
}
