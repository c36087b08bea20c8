package io.flotilla.raft.wal;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/**
 * Finds every batch in one segment file, also after damage.
 *
 * <p>If no batch starts at an offset, the scan moves on by 512 bytes. A batch must name this store,
 * this segment and its own offset under its checksum. So neither a user's value nor stale data in a
 * reused file passes as a batch. Blocks; log loop or a tool.
 */
final class SegmentScan {
  private static final int WINDOW_BYTES = 1 << 20;

  private ByteBuffer window = window(WINDOW_BYTES);
  private long windowAt;
  private int windowBytes;

  /** Receives what is found, in the order of the file. */
  interface Visitor {
    /** The scan of {@code segment} starts. */
    default void begin(Segment segment) {}

    /** An intact batch at {@code at} in {@code buffer}, which is valid only during the call. */
    void batch(BatchHeader header, ByteBuffer buffer, int at) throws WalDamage;

    /** A batch with an intact header and a corrupt body. */
    void broken(BatchHeader header);

    /** The scan ends; nothing after {@code end} belongs to this segment. */
    default void end(int end) {}
  }

  /** The identity that batches must have. */
  record Expected(String file, long segment, long store) {}

  /**
   * Scans {@code file}.
   *
   * @return the end of the last batch with an intact header
   * @throws WalDamage if a batch at an expected offset has another store, segment or format version
   */
  int run(DiskFile file, Expected expected, Visitor visitor) throws DiskException, WalDamage {
    long size = file.size();
    long at = 0;
    long end = 0;
    long inPlace = 0;
    windowBytes = 0;
    while (at + BatchHeader.ALIGN <= size) {
      load(file, at, BatchHeader.ALIGN);
      int length = BatchHeader.claimedLength(window, (int) (at - windowAt), size - at);
      if (length > 0) {
        load(file, at, length);
      }
      int begin = (int) (at - windowAt);
      boolean isBatch = length > 0 && BatchHeader.isIntact(window, begin);
      int version = BatchHeader.version(window, begin);
      if (isBatch && at == inPlace && version != BatchHeader.VERSION) {
        throw refusal(expected, at, "unknown format version " + version);
      }
      if (isBatch && version == BatchHeader.VERSION) {
        BatchHeader header = BatchHeader.read(window, begin);
        if (at == inPlace && !isRemainder(header, expected)) {
          refuseForeign(header, expected);
        }
        if (isOurs(header, expected, at)) {
          if (header.matchesBody(window, begin)) {
            visitor.batch(header, window, begin);
            at += length;
            inPlace = at;
            end = at;
            continue;
          }
          visitor.broken(header);
          end = Math.max(end, at + length);
        }
      }
      at += BatchHeader.ALIGN;
    }
    return (int) end;
  }

  /** Whether the batch is stale data of a reused file. Offset 0 is always overwritten. */
  private static boolean isRemainder(BatchHeader header, Expected expected) {
    return header.offset() > 0
        && header.store() == expected.store
        && header.segment() < expected.segment;
  }

  private static void refuseForeign(BatchHeader header, Expected expected) throws WalDamage {
    if (header.store() != expected.store) {
      throw refusal(expected, header.offset(), "written by another store, " + header.store());
    }
    if (header.segment() != expected.segment) {
      throw refusal(expected, header.offset(), "holds segment " + header.segment());
    }
  }

  private static WalDamage refusal(Expected expected, long offset, String what) {
    return new WalDamage(expected.file, offset, List.of(), what);
  }

  private static boolean isOurs(BatchHeader header, Expected expected, long at) {
    return header.store() == expected.store
        && header.segment() == expected.segment
        && header.offset() == at;
  }

  /** Brings {@code [at, at + length)} into the window. */
  private void load(DiskFile file, long at, int length) throws DiskException {
    if (at >= windowAt && at + length <= windowAt + windowBytes) {
      return;
    }
    if (window.capacity() < length) {
      window = window(length);
    }
    window.clear();
    windowBytes = file.read(at, window);
    windowAt = at;
    if (windowBytes < length) {
      throw new DiskException.Broken("log segment shorter than its size");
    }
  }

  private static ByteBuffer window(int bytes) {
    return ByteBuffer.allocateDirect(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
