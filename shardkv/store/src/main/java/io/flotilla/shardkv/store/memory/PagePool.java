package io.flotilla.shardkv.store.memory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A pool of reusable memory pages.
 *
 * <p>Rows outlive the young generation and are freed by the megabyte, after a checkpoint or a move.
 * Leaving them to the garbage collector would pause the node. Owned by the loop.
 */
final class PagePool {
  /** The largest page that is kept. */
  static final int PAGE_BYTES_MAX = 64 << 10;

  /** The smallest. */
  static final int PAGE_BYTES_MIN = 256;

  private static final int SMALLEST = Integer.numberOfTrailingZeros(PAGE_BYTES_MIN);

  /** By size, all of them powers of two. */
  private final List<ArrayDeque<byte[]>> free = new ArrayList<>();

  private long bytes;

  PagePool() {
    for (int size = PAGE_BYTES_MIN; size <= PAGE_BYTES_MAX; size *= 2) {
      free.add(new ArrayDeque<>(0));
    }
  }

  /** The total size of the pooled pages. */
  long bytes() {
    return bytes;
  }

  /** A page of zeros. */
  byte[] take(int size) {
    byte[] page = isKept(size) ? ofSize(size).poll() : null;
    if (page == null) {
      return new byte[size];
    }
    bytes -= size;
    Arrays.fill(page, (byte) 0);
    return page;
  }

  /** Returns a page to the pool if its size is pooled. It may be overwritten from now on. */
  void free(byte[] page) {
    if (isKept(page.length)) {
      ofSize(page.length).push(page);
      bytes += page.length;
    }
  }

  private static boolean isKept(int size) {
    return size >= PAGE_BYTES_MIN && size <= PAGE_BYTES_MAX && Integer.bitCount(size) == 1;
  }

  private ArrayDeque<byte[]> ofSize(int size) {
    return free.get(Integer.numberOfTrailingZeros(size) - SMALLEST);
  }
}
