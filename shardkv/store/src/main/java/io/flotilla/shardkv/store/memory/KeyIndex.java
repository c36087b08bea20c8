package io.flotilla.shardkv.store.memory;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKind;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A hash index over the records in {@link RowPages}, with linear probing and no removal. Collisions
 * are resolved by comparing keys. Owned like {@link Overlay}.
 *
 * <p>The upper bits of a hash choose a part, and the lower bits a slot in it. A part that fills a
 * page is split in two (extendible hashing), so no write has to move more than one page of slots.
 */
final class KeyIndex {
  private static final int TAIL_BYTES = 2;

  /** The multiplier of Fibonacci hashing: the product's upper bits depend on all input bits. */
  private static final long SPREAD = 0x9E3779B97F4A7C15L;

  /** Splitting cannot separate equal hashes, so from this depth on a part grows instead. */
  private static final int DEPTH_MAX = 16;

  /** Has one free slot, and counts as full. */
  private static final Part EMPTY = new Part(new byte[Long.BYTES], 0);

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

  private final TableMemory memory;
  private final RowPages rows;

  /** By the upper {@link #depth} bits of a hash. A part of less depth is listed several times. */
  private Part[] parts = {EMPTY};

  private int depth;
  private long bytes;

  /** The slots of the hashes that share their upper {@code depth} bits. */
  private static final class Part {
    /**
     * A power of two of them, each with the hash in its upper half and the address in its lower.
     */
    final byte[] slots;

    final int depth;
    int size;

    Part(byte[] slots, int depth) {
      this.slots = slots;
      this.depth = depth;
    }

    /** Whether another key would raise the load above two thirds. */
    boolean isFull() {
      return (size + 1L) * 3 * Long.BYTES > 2L * slots.length;
    }
  }

  KeyIndex(TableMemory memory, RowPages rows) {
    this.memory = memory;
    this.rows = rows;
  }

  boolean isEmpty() {
    return bytes == 0;
  }

  /** Bytes it takes on the heap. */
  long bytes() {
    return bytes;
  }

  /** The record of a key, or {@link RowPages#NONE}. */
  int find(Namespace namespace, RowKind kind, ByteString key) {
    if (isEmpty()) {
      return RowPages.NONE;
    }
    int hash = hash(namespace, kind, key);
    byte[] slots = part(hash).slots;
    for (int i = hash; ; i++) {
      long slot = get(slots, i);
      if (slot == 0 || (hashOf(slot) == hash && rows.isOf((int) slot, namespace, kind, key))) {
        return (int) slot;
      }
    }
  }

  /** The record at which the probe for a hash starts, or {@link RowPages#NONE}. */
  int first(int hash) {
    return (int) get(part(hash).slots, hash);
  }

  /** The first record with this hash, or {@link RowPages#NONE}. Reads no record. */
  int candidate(int hash) {
    byte[] slots = part(hash).slots;
    for (int i = hash; ; i++) {
      long slot = get(slots, i);
      if (slot == 0 || hashOf(slot) == hash) {
        return (int) slot;
      }
    }
  }

  /** Adds the record of a new key. */
  void add(int hash, int address) {
    while (part(hash).isFull()) {
      grow(hash);
    }
    fill(slot(hash, address));
  }

  /** Updates the address of a key's record. */
  void move(int hash, int from, int to) {
    byte[] slots = part(hash).slots;
    int i = hash;
    while ((int) get(slots, i) != from) {
      i++;
    }
    set(slots, i, slot(hash, to));
  }

  /** Returns the pages to the pool. Later lookups fail. */
  void free() {
    for (int i = 0; i < parts.length; i += 1 << (depth - parts[i].depth)) {
      memory.freePage(parts[i].slots);
    }
    parts = new Part[0];
  }

  /** Replaces the part of a hash by a larger one, or by two. */
  private void grow(int hash) {
    Part old = part(hash);
    int length = old.slots.length;
    boolean splits = length == PagePool.PAGE_BYTES_MAX && old.depth < DEPTH_MAX;
    if (splits && old.depth == depth) {
      Part[] fewer = parts;
      parts = new Part[1 << ++depth];
      Arrays.setAll(parts, i -> fewer[i / 2]);
    }
    int count = 1 << (depth - old.depth);
    int from = position(hash) & -count;
    if (splits) {
      Arrays.fill(parts, from, from + count / 2, newPart(length, old.depth + 1));
      Arrays.fill(parts, from + count / 2, from + count, newPart(length, old.depth + 1));
    } else {
      Arrays.fill(parts, from, from + count, newPart(2 * length, old.depth));
    }
    bytes += isEmpty() ? 2 * length : length;
    for (int i = 0; i < length / Long.BYTES; i++) {
      long slot = get(old.slots, i);
      if (slot != 0) {
        fill(slot);
      }
    }
    memory.freePage(old.slots);
  }

  private Part newPart(int length, int partDepth) {
    return new Part(memory.takePage(length), partDepth);
  }

  private void fill(long slot) {
    int i = hashOf(slot);
    Part part = part(i);
    while (get(part.slots, i) != 0) {
      i++;
    }
    set(part.slots, i, slot);
    part.size++;
  }

  private Part part(int hash) {
    return parts[position(hash)];
  }

  private int position(int hash) {
    return (int) (Integer.toUnsignedLong(hash) >>> (Integer.SIZE - depth));
  }

  /** The slot numbers wrap around. */
  private static long get(byte[] slots, int i) {
    return (long) LONG.get(slots, i * Long.BYTES & (slots.length - 1));
  }

  private static void set(byte[] slots, int i, long slot) {
    LONG.set(slots, i * Long.BYTES & (slots.length - 1), slot);
  }

  /**
   * The cached hash of a byte string has base 31, so binary counters such as session ids collide:
   * 65,536 of them share 8,161 hashes. Mixing in the last bytes separates them.
   */
  static int hash(Namespace namespace, RowKind kind, ByteString key) {
    long rest = (long) namespace.shard() << Byte.SIZE | kind.code();
    for (int i = Math.max(0, key.size() - TAIL_BYTES); i < key.size(); i++) {
      rest = rest << Byte.SIZE | (key.byteAt(i) & 0xff);
    }
    long mixed = rest * SPREAD + key.hashCode();
    return (int) (((mixed ^ (mixed >>> Integer.SIZE)) * SPREAD) >>> Integer.SIZE);
  }

  private static long slot(int hash, int address) {
    return (long) hash << Integer.SIZE | Integer.toUnsignedLong(address);
  }

  private static int hashOf(long slot) {
    return (int) (slot >>> Integer.SIZE);
  }
}
