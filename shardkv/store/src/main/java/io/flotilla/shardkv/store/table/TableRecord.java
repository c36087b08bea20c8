package io.flotilla.shardkv.store.table;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Crc;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.walk.EntryView;
import io.flotilla.shardkv.store.walk.Slot;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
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
  private static final byte PLAIN = 0;
  private static final byte TOMBSTONE = 1;
  private static final byte LARGE = 2;
  private static final byte REMOVED = 4;
  private static final byte TYPED = 8;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  static final TableRecord REMOVAL = new TableRecord(Slot.REMOVED, Optional.empty());

  /**
   * Where a large value is.
   *
   * @param file the index among the {@link TableEntry#values} of the table
   * @param crc covers the stored bytes
   */
  record Place(int file, int offset, int length, int crc, int storedBytes) {}

  /** Replaces the contents of {@code out}, and returns it. */
  ByteBuffer encode(ByteBuffer out) {
    Row row = slot.row().orElse(Row.tombstone(0));
    out.clear().put(flags());
    out.putLong(row.counter());
    if (row.lifetime().hasHeader()) {
      row.lifetime().header().copyTo(out);
    }
    if (large.isPresent()) {
      Place value = large.get();
      out.putInt(value.file()).putInt(value.offset()).putInt(value.length()).putInt(value.crc());
      if (value.storedBytes() != value.length()) {
        out.putInt(value.storedBytes());
      }
    } else {
      row.value().copyTo(out);
    }
    return out.flip();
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

  /** The encoded record; empty if it is corrupt. */
  static Optional<ByteBuffer> withoutChecksum(byte[] tableKey, byte[] bytes) {
    return bytes.length >= CRC_BYTES + HEAD_BYTES
            && ByteBuffer.wrap(bytes).getInt() == Crc.of(tableKey, bytes, CRC_BYTES)
        ? Optional.of(ByteBuffer.wrap(bytes).position(CRC_BYTES))
        : Optional.empty();
  }

  /**
   * Adds an encoded record to the view of its key, if it is {@linkplain EntryView#isPlain plain}.
   */
  static void show(byte[] bytes, int from, int to, EntryView view) {
    if (bytes[from] == PLAIN) {
      view.showPlain((long) LONG.get(bytes, from + 1), bytes, from + HEAD_BYTES, to);
    }
  }

  /** Does what {@link #encode} does, for a plain row and without a record. */
  static ByteBuffer encodePlain(EntryView plain, ByteBuffer out) {
    int at = out.arrayOffset();
    byte[] bytes = out.array();
    bytes[at] = PLAIN;
    LONG.set(bytes, at + 1, plain.counter());
    plain.copyValue(bytes, at + HEAD_BYTES);
    return out.clear().limit(HEAD_BYTES + plain.valueBytes());
  }

  /** Decodes verified bytes. It neither consumes nor keeps them. */
  static TableRecord decode(ByteBuffer encoded) {
    ByteBuffer in = encoded.duplicate();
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
                ByteString.copyFrom(in.array(), in.arrayOffset() + in.position(), in.remaining()),
                counter,
                lifetime);
    return new TableRecord(Slot.of(row), Optional.empty());
  }
}
