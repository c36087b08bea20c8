package io.flotilla.shardkv.store.table;

import io.flotilla.base.check.Crc;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Neighbouring records, unpacked; see docs/formats/checkpoint.md. A block knows the range of keys
 * that it answers for. So a damaged index can lead to a wrong block, but never hide a row.
 * Immutable.
 */
final class Block {
  /** A block ends when it has reached this size. A get unpacks a whole block. */
  static final int BYTES = 8 << 10;

  /** The last record may have the longest key and the longest value that stays in a table. */
  static final int BYTES_MAX = 2 * BYTES;

  private static final int LENGTHS_BYTES = 2 * Short.BYTES;
  private static final int END_AT = Integer.BYTES + Short.BYTES;

  /** Its key in the map, which is the start of its range. */
  final byte[] start;

  /** The start of the next block; empty for the last one. */
  final byte[] end;

  private final byte[] bytes;
  private final char[] offsets;

  private Block(byte[] start, byte[] end, byte[] bytes) {
    this.start = start;
    this.end = end;
    this.bytes = bytes;
    int count = 0;
    for (int at = 0; at < bytes.length; at = after(at)) {
      count++;
    }
    this.offsets = new char[count];
    for (int i = 0, at = 0; i < count; i++, at = after(at)) {
      offsets[i] = (char) at;
    }
  }

  /** Appends a record to the unpacked bytes of a new block. */
  static void append(ByteBuffer block, byte[] key, byte[] record) {
    block.putChar((char) key.length).putChar((char) record.length).put(key).put(record);
  }

  /** The block's value in the map. */
  static byte[] encode(byte[] start, byte[] end, ByteBuffer block, TableFormat format) {
    byte[] records = new byte[block.position()];
    block.get(0, records);
    ByteBuffer packed = Packing.pack(records, format);
    ByteBuffer out = ByteBuffer.allocate(END_AT + end.length + packed.remaining());
    out.putInt(0).putChar((char) end.length).put(end).put(packed);
    return out.putInt(0, Crc.of(start, out.array(), Integer.BYTES)).array();
  }

  /** Empty if the pair is damaged. */
  static Optional<Block> decode(byte[] start, byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    if (value.length < END_AT || in.getInt() != Crc.of(start, value, Integer.BYTES)) {
      return Optional.empty();
    }
    int packedAt = END_AT + in.getChar();
    return Packing.unpack(value, packedAt, BYTES_MAX)
        .filter(Block::hasWholeRecords)
        .map(bytes -> new Block(start, Arrays.copyOfRange(value, END_AT, packedAt), bytes));
  }

  /** Whether it answers for {@code key}, or else for the keys just below it. */
  boolean covers(byte[] key, boolean isInclusive) {
    int least = isInclusive ? 0 : 1;
    return Arrays.compareUnsigned(key, start) >= least
        && (end.length == 0 || Arrays.compareUnsigned(key, end) < least);
  }

  int size() {
    return offsets.length;
  }

  /** The index of the first key that is not below {@code key}. */
  int ceiling(byte[] key) {
    int low = 0;
    int high = offsets.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (compare(middle, key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  int compare(int index, byte[] key) {
    int at = offsets[index];
    return Arrays.compareUnsigned(bytes, at + LENGTHS_BYTES, recordAt(at), key, 0, key.length);
  }

  byte[] key(int index) {
    int at = offsets[index];
    return Arrays.copyOfRange(bytes, at + LENGTHS_BYTES, recordAt(at));
  }

  /** It is a copy, so that a row in use does not keep its block alive. */
  TableRecord record(int index) {
    int at = offsets[index];
    return TableRecord.decode(Arrays.copyOfRange(bytes, recordAt(at), after(at)), 0);
  }

  private int recordAt(int at) {
    return at + LENGTHS_BYTES + length(at);
  }

  private int after(int at) {
    return recordAt(at) + length(at + Short.BYTES);
  }

  private int length(int at) {
    return length(bytes, at);
  }

  private static boolean hasWholeRecords(byte[] bytes) {
    int at = 0;
    while (at + LENGTHS_BYTES <= bytes.length) {
      at += LENGTHS_BYTES + length(bytes, at) + length(bytes, at + Short.BYTES);
    }
    return at == bytes.length;
  }

  private static int length(byte[] bytes, int at) {
    return (bytes[at] & 0xff) << Byte.SIZE | (bytes[at + 1] & 0xff);
  }
}
