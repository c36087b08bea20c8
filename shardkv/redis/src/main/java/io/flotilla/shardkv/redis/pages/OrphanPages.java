package io.flotilla.shardkv.redis.pages;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Pages that their head does not name: either no longer, or not yet. Such a list is stored in a
 * note, which is a row among the pages. A writer that is going to name the pages must find its note
 * unchanged, so whoever changes a note may remove them.
 */
public record OrphanPages(List<Loose> pages) {

  /** Notes have lower numbers, so that a scan finds them first. */
  public static final long FIRST_PAGE = 1L << 62;

  private static final int ITEM_BYTES = Long.BYTES + 1;

  /**
   * One item of the list.
   *
   * @param isTree whether all pages below it are loose too
   */
  public record Loose(long number, boolean isTree) {}

  public static boolean isPage(long number) {
    return number >= FIRST_PAGE;
  }

  /** The children of a loose tree. */
  public static List<Loose> below(Page page) {
    List<Loose> children = new ArrayList<>();
    for (int i = 0; page.height > 0 && i < page.size(); i++) {
      children.add(new Loose(page.numberOf(i), page.height > 1));
    }
    return children;
  }

  /**
   * Reads a note's row.
   *
   * @throws PageFault if it is none
   */
  public static OrphanPages decode(ByteString row) {
    PageFault.requireIntact(row.size() % ITEM_BYTES == 0);
    List<Loose> pages = new ArrayList<>();
    for (ByteBuffer in = row.asReadOnlyByteBuffer(); in.hasRemaining(); ) {
      long number = in.getLong();
      byte isTree = in.get();
      PageFault.requireIntact(isPage(number) && (isTree == 0 || isTree == 1));
      pages.add(new Loose(number, isTree == 1));
    }
    return new OrphanPages(pages);
  }

  public ByteString encode() {
    ByteBuffer out = ByteBuffer.allocate(pages.size() * ITEM_BYTES);
    pages.forEach(page -> out.putLong(page.number).put((byte) (page.isTree ? 1 : 0)));
    return UnsafeByteOperations.unsafeWrap(out.array());
  }
}
