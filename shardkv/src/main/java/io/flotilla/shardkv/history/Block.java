package io.flotilla.shardkv.history;

import io.flotilla.base.check.Crc;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A checksummed piece of a history file, as docs/formats/feed-history.md describes it.
 *
 * @param extent what and where it is
 * @param millis the wall time at which it was written
 * @param body from the buffer's position to its limit
 */
record Block(Extent extent, long millis, ByteBuffer body) {
  static final int HEADER_BYTES = Integer.BYTES + 1 + Long.BYTES + Extent.BYTES;
  private static final byte VERSION = 1;

  /** The block at {@code offset}; empty if it is torn, damaged or of an unknown version. */
  static Optional<Block> read(DiskFile file, long number, long offset, long fileBytes)
      throws DiskException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    if (offset < 0 || file.read(offset, header) < HEADER_BYTES) {
      return Optional.empty();
    }
    int expected = header.flip().getInt();
    byte version = header.get();
    long millis = header.getLong();
    Extent extent = Extent.read(number, header);
    if (version != VERSION
        || extent.offset() != offset
        || extent.length() < 0
        || extent.length() > fileBytes - offset - HEADER_BYTES) {
      return Optional.empty();
    }
    ByteBuffer body = ByteBuffer.allocate(extent.length());
    file.read(offset + HEADER_BYTES, body);
    CRC32C crc = new CRC32C();
    crc.update(header.position(Integer.BYTES));
    crc.update(body.array());
    // SAFETY damaged-history-is-not-served: a consumer would store a value that nobody wrote
    if ((int) crc.getValue() != expected) {
      return Optional.empty();
    }
    return Optional.of(new Block(extent, millis, body.clear()));
  }

  int size() {
    return HEADER_BYTES + extent.length();
  }

  /** The extents in an index or a summary that was read. */
  List<Extent> listed() {
    return Extent.decode(extent.file(), body.duplicate());
  }

  void write(ByteBuffer out) {
    int start = out.position();
    out.putInt(0).put(VERSION).putLong(millis);
    extent.write(out);
    out.put(body.duplicate());
    out.putInt(start, Crc.of(out, start + Integer.BYTES, start + size()));
  }
}
