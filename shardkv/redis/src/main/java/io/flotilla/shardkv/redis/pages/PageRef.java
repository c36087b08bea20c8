package io.flotilla.shardkv.redis.pages;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;

/**
 * What a parent knows about a child. A child that has changed has no number and no stamp yet.
 *
 * @param stamp drawn by the commit that wrote the page, which repeats it. So a head names exactly
 *     one version of each of its pages.
 * @param count the elements in and below the page
 * @param bytes the size of all leaves in and below the page
 * @param pageBytes the size of the page's own entries
 */
public record PageRef(long number, long stamp, long count, long bytes, int pageBytes) {
  static final int COUNT_OFFSET = 2 * Long.BYTES;
  static final int BYTES_OFFSET = 3 * Long.BYTES;
  static final int SIZE = 4 * Long.BYTES + Integer.BYTES;

  static PageRef read(ByteBuffer from) {
    return new PageRef(
        from.getLong(), from.getLong(), from.getLong(), from.getLong(), from.getInt());
  }

  ByteString encode() {
    ByteBuffer out = ByteBuffer.allocate(SIZE);
    out.putLong(number).putLong(stamp).putLong(count).putLong(bytes).putInt(pageBytes);
    return UnsafeByteOperations.unsafeWrap(out.array());
  }
}
