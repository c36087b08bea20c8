package io.flotilla.shardkv.store.table;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.check.Crc;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.walk.Slot;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A table's record for a key: the row, a pointer into the values file, or a removal marker. See
 * docs/formats/checkpoint.md.
 *
 * @param slot the entry; a row without its value if that is elsewhere
 * @param large where the value is, if it is not in the row
 */
record TableRecord(Slot slot, Optional<Place> large) {
  /**
   * Longest value kept in the table. Eight pairs with keys of the greatest length must fit a page.
   */
  static final int INLINE_BYTES_MAX = 3 << 10;

  private static final int CRC_BYTES = 4;
  private static final int HEAD_BYTES = 1 + 8;
  private static final int LARGE_BYTES = HEAD_BYTES + 4 * Integer.BYTES;
  private static final byte TOMBSTONE = 1;
  private static final byte LARGE = 2;
  private static final byte REMOVED = 4;
  private static final byte TYPED = 8;

  static final TableRecord REMOVAL = new TableRecord(Slot.REMOVED, Optional.empty());

  /**
   * Where a large value is.
   *
   * @param file the index among the {@link TableEntry#values} of the table
   * @param crc covers the stored bytes
   */
  record Place(int file, int offset, int length, int crc, int storedBytes) {}

  /**
   * The record with a CRC of its own, for a table without blocks. That also covers the key, so a
   * corrupt page cannot return one key's row for another.
   */
  byte[] encodeChecked(byte[] tableKey) {
    byte[] bytes = encode(CRC_BYTES);
    return ByteBuffer.wrap(bytes).putInt(Crc.of(tableKey, bytes, CRC_BYTES)).array();
  }

  /** The record after so many free bytes. */
  byte[] encode(int at) {
    Row row = slot.row().orElse(Row.tombstone(0));
    ByteString header = row.lifetime().hasHeader() ? row.lifetime().header() : ByteString.EMPTY;
    boolean isPacked = large.isPresent() && large.get().storedBytes() != large.get().length();
    int largeBytes = LARGE_BYTES + (isPacked ? Integer.BYTES : 0);
    int plainBytes = large.isPresent() ? largeBytes : HEAD_BYTES + row.value().size();
    ByteBuffer out = ByteBuffer.allocate(at + header.size() + plainBytes);
    out.position(at);
    out.put(flags());
    out.putLong(row.counter());
    header.copyTo(out);
    if (large.isPresent()) {
      Place value = large.get();
      out.putInt(value.file()).putInt(value.offset()).putInt(value.length()).putInt(value.crc());
      if (isPacked) {
        out.putInt(value.storedBytes());
      }
    } else {
      row.value().copyTo(out);
    }
    return out.array();
  }

  private byte flags() {
    if (slot.row().isEmpty()) {
      return REMOVED;
    }
    return (byte)
        ((slot.row().get().isTombstone() ? TOMBSTONE : 0)
            | (large.isPresent() ? LARGE : 0)
            | (slot.row().get().lifetime().hasHeader() ? TYPED : 0));
  }

  /** Empty if the record is corrupt. */
  static Optional<TableRecord> decodeChecked(byte[] tableKey, byte[] bytes) {
    return bytes.length >= CRC_BYTES + HEAD_BYTES
            && ByteBuffer.wrap(bytes).getInt() == Crc.of(tableKey, bytes, CRC_BYTES)
        ? Optional.of(decode(bytes, CRC_BYTES))
        : Optional.empty();
  }

  /** Decodes the verified bytes from {@code at} to the end. */
  static TableRecord decode(byte[] bytes, int at) {
    ByteBuffer in = ByteBuffer.wrap(bytes).position(at);
    byte flags = in.get();
    long counter = in.getLong();
    if ((flags & REMOVED) != 0) {
      return REMOVAL;
    }
    Lifetime lifetime = (flags & TYPED) != 0 ? Lifetime.read(in) : Lifetime.FOREVER;
    if ((flags & LARGE) != 0) {
      int file = in.getInt();
      int offset = in.getInt();
      int length = in.getInt();
      Place value =
          new Place(file, offset, length, in.getInt(), in.hasRemaining() ? in.getInt() : length);
      Slot elsewhere = Slot.of(Row.of(ByteString.EMPTY, counter, lifetime));
      return new TableRecord(elsewhere, Optional.of(value));
    }
    Row row =
        (flags & TOMBSTONE) != 0
            ? Row.tombstone(counter)
            : Row.of(
                UnsafeByteOperations.unsafeWrap(bytes, in.position(), in.remaining()),
                counter,
                lifetime);
    return new TableRecord(Slot.of(row), Optional.empty());
  }
}
