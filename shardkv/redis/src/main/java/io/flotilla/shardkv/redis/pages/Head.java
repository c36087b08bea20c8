package io.flotilla.shardkv.redis.pages;

import static io.flotilla.shardkv.redis.pages.PageFault.requireIntact;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The row at a collection's key.
 *
 * @param id under which its pages are stored; 0 if it has none
 * @param numbers for the use of its kind
 * @param second the root of the map that only sorted sets use
 */
public record Head(Kind kind, long id, List<Long> numbers, Page first, Page second) {
  public static final int NUMBERS_MAX = 8;

  private static final int START_BYTES = Long.BYTES + 2;
  private static final int ROOT_BYTES = 1 + Integer.BYTES;

  public static Head empty(Kind kind) {
    return new Head(kind, 0, List.of(), Page.EMPTY, Page.EMPTY);
  }

  /**
   * Reads a head's row.
   *
   * @throws PageFault if it is none
   */
  public static Head decode(ByteString row) {
    ByteBuffer in = row.asReadOnlyByteBuffer();
    requireIntact(in.remaining() >= START_BYTES);
    long id = in.getLong();
    Kind kind = kindOf(row).orElseThrow(PageFault::damaged);
    // The buffer of a part of an array does not begin at position 0.
    in.position(in.position() + 1);
    int count = in.get();
    requireIntact(count >= 0 && count <= NUMBERS_MAX && in.remaining() >= count * Long.BYTES);
    List<Long> numbers = new ArrayList<>(count);
    while (numbers.size() < count) {
      numbers.add(in.getLong());
    }
    Head head = new Head(kind, id, List.copyOf(numbers), readRoot(in), readRoot(in));
    requireIntact(!in.hasRemaining() && head.hasPages() == (id != 0));
    return head;
  }

  /** The kind in a head's row; empty if it has none. */
  public static Optional<Kind> kindOf(ByteString row) {
    return Arrays.stream(Kind.values())
        .filter(kind -> row.size() > Long.BYTES && row.byteAt(Long.BYTES) == kind.code)
        .findFirst();
  }

  private static Page readRoot(ByteBuffer in) {
    requireIntact(in.remaining() >= ROOT_BYTES);
    int height = in.get();
    int length = in.getInt();
    requireIntact(length >= 0 && length <= in.remaining());
    byte[] entries = new byte[length];
    in.get(entries);
    return Page.decode(height, entries);
  }

  /** The row of a head that a {@link Revision} has made. */
  public ByteString encode() {
    ByteBuffer out = ByteBuffer.allocate(rowBytes());
    out.putLong(id).put(kind.code).put((byte) numbers.size());
    numbers.forEach(out::putLong);
    for (Page root : roots()) {
      root.copyEntriesTo(out.put((byte) root.height).putInt(root.pageBytes()));
    }
    return UnsafeByteOperations.unsafeWrap(out.array());
  }

  public int rowBytes() {
    int roots = 2 * ROOT_BYTES + first.pageBytes() + second.pageBytes();
    return START_BYTES + numbers.size() * Long.BYTES + roots;
  }

  /** The number of elements. */
  public long size() {
    return first.count;
  }

  /** The size of all elements. */
  public long bytes() {
    return first.bytes + second.bytes;
  }

  public boolean hasPages() {
    return first.height > 0 || second.height > 0;
  }

  public List<Page> roots() {
    return List.of(first, second);
  }
}
