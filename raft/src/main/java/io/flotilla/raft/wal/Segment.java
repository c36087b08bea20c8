package io.flotilla.raft.wal;

import io.flotilla.base.check.Check;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import java.nio.ByteBuffer;
import java.util.Locale;

/**
 * One file of the log: batches, followed by zeros or by stale data of a reused file.
 *
 * <p>Space is allocated and synced ahead of the writes, so syncing a batch writes no file metadata.
 * Log loop only.
 */
final class Segment {
  private static final String SUFFIX = ".log";
  private static final int ID_DIGITS = 20;
  private static final int PAGE_BYTES = 4 << 10;

  private final long id;
  private final DiskFile file;
  private int position;
  private int lastWritten;
  private int claimed;
  private boolean dirty;
  private int pins;

  Segment(long id, DiskFile file) throws DiskException {
    this.id = id;
    this.file = file;
    this.claimed = Math.toIntExact(file.size());
  }

  /** The name of a segment in the log's directory. */
  static String name(long id) {
    return String.format(Locale.ROOT, "%0" + ID_DIGITS + "d", id) + SUFFIX;
  }

  /** Whether {@code name} is a segment's file name. */
  static boolean isName(String name) {
    return name.length() == ID_DIGITS + SUFFIX.length()
        && name.endsWith(SUFFIX)
        && name.chars().limit(ID_DIGITS).allMatch(c -> c >= '0' && c <= '9');
  }

  static long idOf(String name) {
    return Long.parseLong(name.substring(0, ID_DIGITS));
  }

  long id() {
    return id;
  }

  /** Where the next batch goes. */
  int position() {
    return position;
  }

  /** Where the last batch of this run begins; 0 if there is none. */
  int lastWritten() {
    return lastWritten;
  }

  /** Resets position and pins for a new scan, which discards the earlier index. */
  void readAgain() {
    position = 0;
    lastWritten = 0;
    pins = 0;
  }

  /** Continues after a batch found at recovery. */
  void continueAt(int end) {
    position = end;
  }

  /** For scanning; the caller must not close it. */
  DiskFile file() {
    return file;
  }

  int claimed() {
    return claimed;
  }

  /** Claims durable space up to {@code needed}, in whole steps, within {@code limit}. */
  void claim(int needed, int step, int limit) throws DiskException {
    Check.that(needed <= limit, "segment %d cannot hold %d bytes", id, needed);
    if (claimed < needed) {
      long rounded = ((long) needed + step - 1) / step * step;
      int target = (int) Math.min(limit, rounded);
      file.preallocate(target);
      file.datasync();
      claimed = target;
      dirty = false;
    }
  }

  /** Appends a batch; not durable before {@link #sync}. */
  void write(ByteBuffer batch) throws DiskException {
    write(batch, batch.remaining());
  }

  /** Appends a batch of {@code length} bytes, and the zeros that follow it in the buffer. */
  void write(ByteBuffer batch, int length) throws DiskException {
    Check.that(position + length <= claimed, "batch beyond claimed space of segment %d", id);
    dirty = true;
    file.write(
        position, batch.limit(Math.min(batch.limit(), batch.position() + claimed - position)));
    lastWritten = position;
    position += length;
  }

  /**
   * How many bytes are left of the page in which a batch of {@code length} ends. If they are
   * written too, the kernel need not read the page of a file that was used before.
   */
  int restOfPage(int length) {
    return -(position + length) & (PAGE_BYTES - 1);
  }

  /** Makes everything written durable; costs nothing if it is. */
  void sync() throws DiskException {
    if (dirty) {
      file.datasync();
      dirty = false;
    }
  }

  /** Also syncs data that an earlier process left in the page cache. */
  void syncAlways() throws DiskException {
    file.datasync();
    dirty = false;
  }

  /** Rewrites {@code [offset, offset + length)}, so that its pages are dirty for the next sync. */
  void rewrite(int offset, int length) throws DiskException {
    ByteBuffer bytes = ByteBuffer.allocateDirect(length);
    Check.that(read(offset, bytes), "batch beyond segment %d", id);
    file.write(offset, bytes.flip());
  }

  /** Fills the remaining of {@code target} from {@code offset}; false if the file is too short. */
  boolean read(long offset, ByteBuffer target) throws DiskException {
    file.read(offset, target);
    return !target.hasRemaining();
  }

  /** Overwrites {@code [position, end)} with zeros and syncs. */
  void wipe(int end) throws DiskException {
    ByteBuffer zeros = ByteBuffer.allocateDirect(64 << 10);
    for (int at = position; at < end; at += zeros.limit()) {
      zeros.clear().limit(Math.min(zeros.capacity(), end - at));
      file.write(at, zeros);
    }
    syncAlways();
  }

  /** Counts a live record, which keeps the file from being deleted. */
  void pin() {
    pins++;
  }

  void unpin() {
    pins--;
    Check.that(pins >= 0, "segment %d unpinned too often", id);
  }

  boolean isPinned() {
    return pins > 0;
  }

  void close() {
    file.close();
  }
}
