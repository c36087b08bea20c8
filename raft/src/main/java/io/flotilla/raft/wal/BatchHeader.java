package io.flotilla.raft.wal;

import io.flotilla.base.check.Crc;
import io.flotilla.raft.GroupId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The header of a batch; see the package description for the layout.
 *
 * @param bodyCrc CRC32C of everything after the header, padding included
 * @param length bytes of the batch, header and padding included
 * @param records records that follow
 * @param number the batch's number; numbers have no gaps
 * @param first equals {@code number}, unless the batch replaces several damaged ones
 * @param store the store that owns the log
 * @param segment the file it was written to
 * @param offset position in that file
 * @param watermarks state of the whole log
 * @param groups the groups with records in it
 */
record BatchHeader(
    int bodyCrc,
    int length,
    int records,
    long number,
    long first,
    long store,
    long segment,
    long offset,
    LogWatermarks watermarks,
    List<Touched> groups) {
  /** Batches begin at multiples of this, the unit a disk writes whole. */
  static final int ALIGN = 512;

  static final int MAGIC = 0x4c_41_57_46; // "FWAL", little-endian
  static final int VERSION = 3;
  static final int FIXED_BYTES = 104;
  static final int TOUCHED_BYTES = 24;
  private static final int FIXED_BYTES_OF_VERSION_1 = 80;
  private static final int CRC_AT = 12;

  /**
   * A group touched by a batch.
   *
   * @param firstRecord number of its first record in the batch
   * @param records how many
   */
  record Touched(GroupId group, long firstRecord, int records) {}

  int bytes() {
    return FIXED_BYTES + TOUCHED_BYTES * groups.size();
  }

  static int align(int bytes) {
    return (bytes + ALIGN - 1) & -ALIGN;
  }

  /** Length of the batch that seems to begin at {@code at}, 0 if none does. Trusts nothing. */
  static int claimedLength(ByteBuffer buffer, int at, long available) {
    if (buffer.getInt(at) != MAGIC) {
      return 0;
    }
    int length = buffer.getInt(at + 16);
    boolean plausible = length >= ALIGN && length % ALIGN == 0 && length <= available;
    long headerBytes = fixedBytes(buffer, at) + (long) TOUCHED_BYTES * buffer.getInt(at + 20);
    return plausible && headerBytes >= CRC_AT + 4 && headerBytes <= length ? length : 0;
  }

  /** Stored in the header, so that headers of other versions can be verified and recognized. */
  private static int fixedBytes(ByteBuffer buffer, int at) {
    int said = Short.toUnsignedInt(buffer.getShort(at + 6));
    return said == 0 ? FIXED_BYTES_OF_VERSION_1 : said;
  }

  /** Whether the header at {@code at} matches its checksum. The whole batch must be loaded. */
  static boolean isIntact(ByteBuffer buffer, int at) {
    int end = at + fixedBytes(buffer, at) + TOUCHED_BYTES * buffer.getInt(at + 20);
    return headerCrc(buffer, at, end) == buffer.getInt(at + CRC_AT);
  }

  /** Whether {@code start} begins a batch that was written to this place, intact or not. */
  static boolean belongsAt(ByteBuffer start, long store, long segment, long offset) {
    return start.getInt(0) == MAGIC
        && start.getLong(40) == store
        && start.getLong(48) == segment
        && start.getLong(56) == offset;
  }

  /** Format of the batch at {@code at}, whose header is intact. */
  static int version(ByteBuffer buffer, int at) {
    return Short.toUnsignedInt(buffer.getShort(at + 4));
  }

  /** Decodes an intact header of this version. */
  static BatchHeader read(ByteBuffer buffer, int at) {
    int count = buffer.getInt(at + 20);
    List<Touched> groups = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int entry = at + FIXED_BYTES + TOUCHED_BYTES * i;
      GroupId group = new GroupId(buffer.getInt(entry), buffer.getLong(entry + 4));
      groups.add(new Touched(group, buffer.getLong(entry + 12), buffer.getInt(entry + 20)));
    }
    return new BatchHeader(
        buffer.getInt(at + 8),
        buffer.getInt(at + 16),
        buffer.getInt(at + 24),
        buffer.getLong(at + 32),
        buffer.getLong(at + 96),
        buffer.getLong(at + 40),
        buffer.getLong(at + 48),
        buffer.getLong(at + 56),
        new LogWatermarks(
            buffer.getLong(at + 64),
            buffer.getLong(at + 72),
            buffer.getLong(at + 48) + buffer.getInt(at + 28),
            buffer.getLong(at + 80),
            buffer.getLong(at + 88)),
        groups);
  }

  /** How many records the log has had before this batch. */
  long recordsBefore() {
    return watermarks.records() - records;
  }

  /** Whether the body after the header at {@code at} matches its checksum. */
  boolean matchesBody(ByteBuffer buffer, int at) {
    return Crc.of(buffer, at + bytes(), at + length) == bodyCrc;
  }

  /** Seals a batch at the start of {@code buffer}, whose group table and body are in place. */
  static void seal(
      ByteBuffer buffer, int length, int groups, int records, long number, Place place) {
    seal(buffer, length, groups, records, number, number, place);
  }

  /** A batch without records; it only carries watermarks. */
  static ByteBuffer empty(int length, long number, Place place) {
    return empty(length, number, number, place);
  }

  /** A batch without records in the place of those from {@code first} to {@code last}. */
  static ByteBuffer empty(int length, long first, long last, Place place) {
    ByteBuffer batch = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    seal(batch, length, 0, 0, first, last, place);
    return batch;
  }

  private static void seal(
      ByteBuffer buffer, int length, int groups, int records, long first, long number, Place at) {
    int end = FIXED_BYTES + TOUCHED_BYTES * groups;
    LogWatermarks watermarks = at.watermarks;
    int following = (int) (watermarks.lastSegment() - at.segment);
    buffer.putInt(0, MAGIC).putShort(4, (short) VERSION).putShort(6, (short) FIXED_BYTES);
    buffer.putInt(8, Crc.of(buffer, end, length));
    buffer.putInt(16, length).putInt(20, groups).putInt(24, records).putInt(28, following);
    buffer.putLong(32, number).putLong(40, at.store).putLong(48, at.segment);
    buffer.putLong(56, at.offset);
    buffer.putLong(64, watermarks.syncedThrough()).putLong(72, watermarks.firstSegment());
    buffer
        .putLong(80, watermarks.highestTerm())
        .putLong(88, watermarks.records())
        .putLong(96, first);
    buffer.putInt(CRC_AT, headerCrc(buffer, 0, end));
  }

  private static int headerCrc(ByteBuffer buffer, int at, int end) {
    CRC32C crc = new CRC32C();
    update(crc, buffer, at, at + CRC_AT);
    update(crc, buffer, at + CRC_AT + 4, end);
    return (int) crc.getValue();
  }

  private static void update(CRC32C crc, ByteBuffer buffer, int from, int to) {
    crc.update(buffer.duplicate().limit(to).position(from));
  }

  /**
   * The location of a batch.
   *
   * @param store the store that owns the log
   * @param segment the file
   * @param offset position in the file
   * @param watermarks state of the whole log
   */
  record Place(long store, long segment, long offset, LogWatermarks watermarks) {}
}
