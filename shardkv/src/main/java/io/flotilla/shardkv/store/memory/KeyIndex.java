package io.flotilla.shardkv.store.memory;

import com.google.protobuf.ByteString;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A hash index over the records in {@link RowPages}, with linear probing and no removal. Collisions
 * are resolved by comparing keys. Owned like {@link RowTable}.
 */
final class KeyIndex {
  private static final int SLOTS_MIN = 4;
  private static final int TAIL_BYTES = 2;

  /** The multiplier of Fibonacci hashing: the product's upper bits depend on all input bits. */
  private static final long SPREAD = 0x9E3779B97F4A7C15L;

  private static final int PAGE_BITS =
      Integer.numberOfTrailingZeros(PagePool.PAGE_BYTES_MAX / Long.BYTES);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

  private final TableMemory memory;
  private final RowPages rows;

  /**
   * The slots, split into pages. Each has the hash in its upper half and the address in its lower.
   * Their count is a power of two, and the load factor is at most 2/3.
   */
  private byte[][] pages = new byte[0][];

  private int slots;
  private int size;

  KeyIndex(TableMemory memory, RowPages rows) {
    this.memory = memory;
    this.rows = rows;
  }

  /** How many keys have a record. */
  int size() {
    return size;
  }

  /** Bytes it takes on the heap. */
  long bytes() {
    return (long) slots * Long.BYTES;
  }

  /** The record of a key, or {@link RowPages#NONE}. */
  int find(ByteString key) {
    if (size == 0) {
      return RowPages.NONE;
    }
    int hash = hash(key);
    int i = place(hash);
    for (long slot = get(i); slot != 0; slot = get(i)) {
      if ((int) (slot >>> Integer.SIZE) == hash && rows.isOf((int) slot, key)) {
        return (int) slot;
      }
      i = next(i);
    }
    return RowPages.NONE;
  }

  /** The record at which the probe for a hash starts, or {@link RowPages#NONE}. */
  int first(int hash) {
    return size == 0 ? RowPages.NONE : (int) get(place(hash));
  }

  /** The first record with this hash, or {@link RowPages#NONE}. Reads no record. */
  int candidate(int hash) {
    int i = place(hash);
    long slot = get(i);
    while (slot != 0 && (int) (slot >>> Integer.SIZE) != hash) {
      i = next(i);
      slot = get(i);
    }
    return (int) slot;
  }

  /** Adds the record of a new key. */
  void add(ByteString key, int address) {
    size++;
    if (size * 3L > slots * 2L) {
      grow();
    }
    fill(slot(hash(key), address));
  }

  /** Updates the address of a key's record. */
  void move(ByteString key, int from, int to) {
    int i = place(hash(key));
    while ((int) get(i) != from) {
      i = next(i);
    }
    set(i, slot(hash(key), to));
  }

  /** Returns the pages to the pool. Later lookups fail. */
  void free() {
    free(pages);
    pages = new byte[0][];
  }

  private void free(byte[][] unused) {
    for (byte[] page : unused) {
      memory.freePage(page);
    }
  }

  private void grow() {
    byte[][] old = pages;
    slots = Math.max(SLOTS_MIN, slots * 2);
    pages = new byte[Math.max(1, slots >>> PAGE_BITS)][];
    for (int i = 0; i < pages.length; i++) {
      pages[i] = memory.takePage(Math.min(slots, 1 << PAGE_BITS) * Long.BYTES);
    }
    for (byte[] page : old) {
      for (int at = 0; at < page.length; at += Long.BYTES) {
        long slot = (long) LONG.get(page, at);
        if (slot != 0) {
          fill(slot);
        }
      }
    }
    free(old);
  }

  private void fill(long slot) {
    int i = place((int) (slot >>> Integer.SIZE));
    while (get(i) != 0) {
      i = next(i);
    }
    set(i, slot);
  }

  private long get(int i) {
    return (long) LONG.get(pages[i >>> PAGE_BITS], at(i));
  }

  private void set(int i, long slot) {
    LONG.set(pages[i >>> PAGE_BITS], at(i), slot);
  }

  private static int at(int i) {
    return (i & ((1 << PAGE_BITS) - 1)) * Long.BYTES;
  }

  /**
   * The cached hash of a byte string has base 31, so binary counters such as session ids collide:
   * 65,536 of them share 8,161 hashes. Mixing in the last bytes separates them.
   */
  static int hash(ByteString key) {
    int tail = 0;
    for (int i = Math.max(0, key.size() - TAIL_BYTES); i < key.size(); i++) {
      tail = tail << Byte.SIZE | (key.byteAt(i) & 0xff);
    }
    return key.hashCode() + tail * (int) SPREAD;
  }

  private static long slot(int hash, int address) {
    return (long) hash << Integer.SIZE | Integer.toUnsignedLong(address);
  }

  private int place(int hash) {
    return (int) ((hash * SPREAD) >>> (Long.SIZE - Integer.numberOfTrailingZeros(slots)));
  }

  private int next(int i) {
    return (i + 1) & (slots - 1);
  }
}
