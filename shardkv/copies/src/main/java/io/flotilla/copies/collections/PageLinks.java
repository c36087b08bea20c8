package io.flotilla.copies.collections;

import com.google.common.primitives.ImmutableLongArray;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * What a {@link PageWalk} keeps of a head or a page. {@code docs/formats/collections.md} has their
 * bytes. Pure.
 *
 * @param version made of the page's stamp and size, both of which its parent repeats
 * @param children the number and the version of each child, in turns
 */
record PageLinks(long version, ImmutableLongArray children) {
  private static final int ROOTS = 2;
  private static final int PAGE_START_BYTES = Long.BYTES + 1;
  private static final int SIZE_OFFSET = 4 * Long.BYTES;

  /** Empty if the value is not that of a head with pages. */
  static Optional<PageLinks> ofHead(ByteString value) {
    CodedInputStream in = value.newCodedInput();
    ImmutableLongArray.Builder children = ImmutableLongArray.builder();
    try {
      in.skipRawBytes(Long.BYTES + 1);
      in.skipRawBytes(in.readRawByte() * Long.BYTES);
      for (int root = 0; root < ROOTS; root++) {
        int height = in.readRawByte();
        readEntries(in, height, Integer.reverseBytes(in.readRawLittleEndian32()), children);
      }
      return Optional.of(new PageLinks(0, children.build().trimmed()))
          .filter(head -> !head.children.isEmpty());
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }

  /** Empty if the value is not that of a page. */
  static Optional<PageLinks> ofPage(ByteString value) {
    CodedInputStream in = value.newCodedInput();
    ImmutableLongArray.Builder children = ImmutableLongArray.builder();
    try {
      long stamp = Long.reverseBytes(in.readRawLittleEndian64());
      int size = value.size() - PAGE_START_BYTES;
      readEntries(in, in.readRawByte(), size, children);
      return Optional.of(new PageLinks(versionOf(stamp, size), children.build().trimmed()));
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }

  private static void readEntries(
      CodedInputStream in, int height, int size, ImmutableLongArray.Builder children)
      throws IOException {
    int outer = in.pushLimit(size);
    while (in.getBytesUntilLimit() > 0) {
      in.skipRawBytes(in.readRawVarint32());
      int length = in.readRawVarint32();
      if (height == 0) {
        in.skipRawBytes(length);
      } else if (length == SIZE_OFFSET + Integer.BYTES) {
        ByteBuffer child = ByteBuffer.wrap(in.readRawBytes(length));
        children.add(child.getLong()).add(versionOf(child.getLong(), child.getInt(SIZE_OFFSET)));
      } else {
        throw new IOException("an entry names no child");
      }
    }
    in.popLimit(outer);
  }

  private static long versionOf(long stamp, int size) {
    return stamp ^ ((long) size << Integer.SIZE);
  }
}
