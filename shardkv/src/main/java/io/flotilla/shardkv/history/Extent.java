package io.flotilla.shardkv.history;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Names a block of a file, and the changes after {@code from} up to {@code to} that it leads to.
 *
 * @param length of the block's body
 */
record Extent(long file, byte kind, int shard, long from, long to, int offset, int length) {
  /** A block of changes. */
  static final byte RUN = 1;

  /** A block that lists consecutive runs of one shard. */
  static final byte INDEX = 2;

  /** A block that lists all indexes of a file. */
  static final byte SUMMARY = 3;

  static final int BYTES = 1 + 3 * Integer.BYTES + 2 * Long.BYTES;

  static Extent read(long file, ByteBuffer in) {
    return new Extent(
        file, in.get(), in.getInt(), in.getLong(), in.getLong(), in.getInt(), in.getInt());
  }

  static byte[] encode(List<Extent> extents) {
    ByteBuffer out = ByteBuffer.allocate(extents.size() * BYTES);
    extents.forEach(extent -> extent.write(out));
    return out.array();
  }

  static List<Extent> decode(long file, ByteBuffer in) {
    List<Extent> extents = new ArrayList<>();
    while (in.hasRemaining()) {
      extents.add(read(file, in));
    }
    return extents;
  }

  void write(ByteBuffer out) {
    out.put(kind).putInt(shard).putLong(from).putLong(to).putInt(offset).putInt(length);
  }

  boolean continues(long position) {
    return from <= position && position < to;
  }
}
