package io.flotilla.shardkv.store.table;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;

/**
 * Finds one key in a mapped table; see docs/formats/checkpoint.md for the layout. Corrupt bytes may
 * cause any unchecked exception. Any loop, inside a guard for mapped reads.
 *
 * <p>A lookup mostly waits for memory, and MapDB's waits for one cache miss after another. This one
 * first touches the places that its next steps may need, so that their misses overlap.
 */
final class TableSearch {
  /** How much of each page's first key its fence holds. */
  static final int FENCE_BYTES = 48;

  /** One round of the search in a page divides its nodes into this many parts. */
  private static final int FAN_OUT = 8;

  private static final int CACHE_LINE_BYTES = 64;

  /** The offsets and keys of a page of small blocks take about this much. */
  private static final int TOUCHED_BYTES = 1 << 10;

  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final ByteBuffer table;

  /** The start of each page's first key, padded with zeros. */
  private final ByteBuffer fences;

  /** Takes the touched bytes, so that the compiler keeps their loads. Races are harmless. */
  private final byte[] touched = new byte[1];

  TableSearch(ByteBuffer table, ByteBuffer fences) {
    this.table = table;
    this.fences = fences;
  }

  /** A search in a table that does not store its fences. It reads the start of every page. */
  static TableSearch readingFences(ByteBuffer table, int pages) {
    ByteBuffer fences = ByteBuffer.allocate(pages * FENCE_BYTES);
    for (int page = 0; page < pages; page++) {
      fences.put(
          page * FENCE_BYTES,
          fenceOf(table.slice(page * TableFile.PAGE_BYTES, TableFile.PAGE_BYTES), page == 0));
    }
    return new TableSearch(table, fences);
  }

  /** The fence of one page. */
  static byte[] fenceOf(ByteBuffer page, boolean isFirst) {
    TableSearch search = new TableSearch(page, page);
    int key = search.content(page.getInt((isFirst ? head(0) : 0) + Integer.BYTES));
    byte[] fence = new byte[FENCE_BYTES];
    page.get(search.content(key), fence, 0, Math.min(search.length(key), FENCE_BYTES));
    return fence;
  }

  /**
   * The page of the {@link #floorNode}. It reads only the fences, unless some equal the key's
   * start.
   */
  int floorPage(byte[] key, boolean isInclusive) {
    return pageOf(key, isInclusive ? 1 : 0);
  }

  /**
   * The page's last node whose first key is below {@code key}, or equal if that is allowed. It
   * touches none of the values, which may not be in memory.
   */
  int floorNode(int page, byte[] key, boolean isInclusive) {
    int touchedTo = Math.min(head(page) + TOUCHED_BYTES, valuesAt(page, 0));
    for (int at = head(page); at < touchedTo; at += CACHE_LINE_BYTES) {
      touched[0] ^= table.get(at);
    }
    return nodeOf(key, isInclusive ? 1 : 0, page, nodes(page));
  }

  /** The {@link #floorNode} that allows an equal key, for a caller that has touched the index. */
  int touchedFloorNode(int page, byte[] key) {
    int low = 0;
    int high = nodes(page);
    while (high - low > 1) {
      int middle = (low + high) >>> 1;
      if (compare(firstKey(page, middle), key) <= 0) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** How many nodes a page has. */
  int nodes(int page) {
    return table.getInt(head(page));
  }

  /** A copy of a node's first key. */
  byte[] key(int page, int node) {
    return copy(firstKey(page, node));
  }

  /** Where the values of a node start, with their lengths. Those of the node before end there. */
  int valuesAt(int page, int node) {
    return part(page, nodes(page) + node);
  }

  /** Copies the first pair of a node into {@code block}. */
  Block copyPair(int page, int node, Block block) {
    int keyAt = firstKey(page, node);
    int valueAt = valuesAt(page, node);
    return block.copy(table, content(keyAt), length(keyAt), content(valueAt), length(valueAt));
  }

  /** The record of a key. */
  Optional<byte[]> find(byte[] key) {
    int page = pageOf(key, 1);

    int nodes = table.getInt(head(page));
    int node = nodeOf(key, 1, page, nodes);
    int keyAt = part(page, node);
    int recordAt = part(page, nodes + node);
    int pairs = length(keyAt);
    touch(keyAt, part(page, node + 1), pairs);
    touch(recordAt, part(page, nodes + node + 1), pairs);
    keyAt = content(keyAt);
    for (int i = 0; i < pairs; i++) {
      if (compare(keyAt, key) == 0) {
        return Optional.of(copy(recordAt));
      }
      keyAt = content(keyAt) + length(keyAt);
      recordAt = content(recordAt) + length(recordAt);
    }
    return Optional.empty();
  }

  /** The last page whose first key compares to {@code key} below {@code bound}, or the first. */
  private int pageOf(byte[] key, int bound) {
    byte[] padded = Arrays.copyOf(key, FENCE_BYTES);
    int low = 0;
    int high = fences.capacity() / FENCE_BYTES;
    while (high - low > 1) {
      int middle = (low + high) >>> 1;
      int order = compareFence(middle, padded);
      if (order < 0 || (order == 0 && compare(firstKey(middle, 0), key) < bound)) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private int compareFence(int page, byte[] padded) {
    int order = 0;
    for (int i = 0; order == 0 && i < FENCE_BYTES; i += Long.BYTES) {
      order = Long.compareUnsigned(fences.getLong(page * FENCE_BYTES + i), word(padded, i));
    }
    return order;
  }

  /** The same as {@link #pageOf} for the nodes of a page. */
  private int nodeOf(byte[] key, int bound, int page, int nodes) {
    int low = 0;
    int high = nodes;
    while (high - low > 1) {
      int step = (high - low - 1) / FAN_OUT + 1;
      for (int node = low + step; node < high; node += step) {
        touched[0] ^= table.get(part(page, node));
      }
      while (low + step < high && compare(firstKey(page, low + step), key) < bound) {
        low += step;
      }
      high = Math.min(high, low + step);
    }
    return low;
  }

  /** Touches the places where the arrays of a node start if they are equally long. */
  private void touch(int from, int to, int arrays) {
    int step = Math.max(CACHE_LINE_BYTES, (to - from) / arrays);
    for (int at = from; at < to; at += step) {
      touched[0] ^= table.get(at);
    }
  }

  /** Compares the array at {@code at} with a key. */
  private int compare(int at, byte[] key) {
    int length = length(at);
    int from = content(at);
    int common = Math.min(length, key.length);
    int i = 0;
    for (; i + Long.BYTES <= common; i += Long.BYTES) {
      long word = table.getLong(from + i);
      if (word != word(key, i)) {
        return Long.compareUnsigned(word, word(key, i));
      }
    }
    for (; i < common; i++) {
      int order = Byte.compareUnsigned(table.get(from + i), key[i]);
      if (order != 0) {
        return order;
      }
    }
    return length - key.length;
  }

  private static long word(byte[] key, int at) {
    return (long) WORD.get(key, at);
  }

  private byte[] copy(int at) {
    byte[] array = new byte[length(at)];
    table.get(content(at), array);
    return array;
  }

  private int firstKey(int page, int node) {
    return content(part(page, node));
  }

  /** Where a part of a page starts. The keys of each node come first, then the records of each. */
  private int part(int page, int index) {
    return page * TableFile.PAGE_BYTES + table.getInt(head(page) + (1 + index) * Integer.BYTES);
  }

  private static int head(int page) {
    return page == 0 ? TableChecksum.HEAD_BYTES : page * TableFile.PAGE_BYTES;
  }

  /** Reads a packed length. A corrupt one must not cause a huge allocation. */
  private int length(int at) {
    int length = 0;
    for (int i = at; length <= TableFile.PAGE_BYTES >> 7; i++) {
      byte digit = table.get(i);
      length = length << 7 | (digit & 0x7f);
      if (digit < 0) {
        return length;
      }
    }
    throw new IllegalArgumentException("a length above a page");
  }

  /** The position after a packed length. */
  private int content(int at) {
    int last = at;
    while (table.get(last) >= 0) {
      last++;
    }
    return last + 1;
  }
}
