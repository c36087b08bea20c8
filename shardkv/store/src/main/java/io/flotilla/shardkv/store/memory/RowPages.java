package io.flotilla.shardkv.store.memory;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.runtime.HeapBudget;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowHead;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.walk.EntryView;
import io.flotilla.shardkv.store.walk.Slot;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Stores rows sequentially in byte pages.
 *
 * <p>Rows are not objects. The garbage collector copies every new object and rescans every old one
 * that points to a new one; under random writes that costs a fifth of a node's time. A random read
 * also has one cache miss per record, instead of one per object.
 *
 * <pre>
 *   record:  key bytes, kind and state | capacity | value bytes | shard | epoch | counter
 *            | key | value, with spare capacity
 * </pre>
 *
 * <p>A value that fits overwrites the old one. Otherwise it gets a new record, and the old record
 * is dead. Large values are referenced, not copied. Keys never change in place, so the result of
 * {@link #key} is valid until {@link #free}; values are copied out. Owned like {@link Overlay}.
 */
final class RowPages {
  /** The address of no record. */
  static final int NONE = 0;

  /** An address counts in units of eight bytes, so that it can name 16 GiB. */
  private static final int UNIT_BITS = 3;

  private static final int PAGE_BITS = 16 - UNIT_BITS;

  /** Longest value in a record. */
  private static final int INLINE_BYTES_MAX = 1 << 10;

  private static final int CAPACITY = 4;
  private static final int VALUE = 8;
  private static final int SHARD = 12;
  private static final int EPOCH = 16;
  private static final int COUNTER = 24;
  private static final int KEY = 32;

  private static final int STATE_BITS = 3;
  private static final int STATE_MASK = (1 << STATE_BITS) - 1;

  private static final int KEY_BYTES_SHIFT = STATE_BITS + Byte.SIZE;

  private static final int PRESENT = 1;

  private static final int TOMBSTONE = 2;
  private static final int REMOVED = 3;
  private static final int DEAD = 4;

  /** Present, and the value starts with a {@link Lifetime#header}. */
  private static final int TYPED = 5;

  /** The capacity field of a record whose value is stored outside the page. */
  private static final int ELSEWHERE = -1;

  private static final int CACHE_LINE_BYTES = 64;

  /** The processor notices by itself that a longer record is being copied. */
  private static final int TOUCHED_BYTES = 3 * CACHE_LINE_BYTES;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final TableMemory memory;
  private final List<ByteString> large = new ArrayList<>(0);
  private byte[][] pages = new byte[0][];
  private int pageCount;

  /** Where the next record begins in the last page. */
  private int end;

  private long bytes;

  RowPages(TableMemory memory) {
    this.memory = memory;
  }

  /** Bytes of all records, and what the large values take from the heap. */
  long bytes() {
    return bytes;
  }

  /** Adds a record for a new key and returns its address. */
  int add(Namespace namespace, RowKind kind, ByteString key, Slot slot) {
    int address = record(namespace, kind, key, valueOf(slot), 0);
    state(address, slot);
    return address;
  }

  /** Updates a record and returns its address, which may have changed. */
  int set(int address, Namespace namespace, RowKind kind, Slot slot) {
    byte[] page = page(address);
    int at = at(address);
    ByteString value = valueOf(slot);
    int capacity = (int) INT.get(page, at + CAPACITY);
    int now = address;
    if (capacity == ELSEWHERE) {
      int index = (int) INT.get(page, at + VALUE);
      bytes += footprint(value) - footprint(large.get(index));
      large.set(index, value);
    } else if (value.size() <= capacity) {
      value.copyTo(page, at + KEY + keyBytes(page, at));
      INT.set(page, at + VALUE, value.size());
    } else {
      // A value that has grown is likely to grow again.
      now = record(namespace, kind, key(address), value, value.size() / 2);
      state(page, at, DEAD);
    }
    state(now, slot);
    return now;
  }

  /** Ends a record. Its bytes stay until {@link #free}, except for a large value. */
  void kill(int address) {
    byte[] page = page(address);
    int at = at(address);
    if ((int) INT.get(page, at + CAPACITY) == ELSEWHERE) {
      bytes -= footprint(large.set((int) INT.get(page, at + VALUE), ByteString.EMPTY));
    }
    state(page, at, DEAD);
  }

  /** Whether a record was killed, or replaced by a larger one. */
  boolean isDead(int address) {
    return state(page(address), at(address)) == DEAD;
  }

  /** Brings the start of a record into the processor's cache. The result means nothing. */
  int touch(int address, RowKind kind) {
    byte[] page = page(address);
    int sum = 0;
    int last = kind == RowKind.DATA ? TOUCHED_BYTES : CACHE_LINE_BYTES;
    for (int offset = 0; offset <= last; offset += CACHE_LINE_BYTES) {
      sum += page[Math.min(at(address) + offset, page.length - 1)];
    }
    return sum;
  }

  /** The {@link RowHead#of head} of the entry in a record. It copies no value. */
  Optional<RowHead> head(int address) {
    byte[] page = page(address);
    int at = at(address);
    if (state(page, at) != PRESENT) {
      return RowHead.of(slot(address).row());
    }
    long counter = (long) LONG.get(page, at + COUNTER);
    return Optional.of(new RowHead(counter, valueBytes(address), Lifetime.FOREVER));
  }

  /** The entry in a record. */
  Slot slot(int address) {
    byte[] page = page(address);
    int at = at(address);
    int state = state(page, at);
    if (state == REMOVED) {
      return Slot.REMOVED;
    }
    long counter = (long) LONG.get(page, at + COUNTER);
    if (state == TYPED) {
      ByteString stored = value(page, at);
      int headerBytesMax = Math.min(stored.size(), Lifetime.HEADER_BYTES + Long.BYTES);
      Lifetime lifetime = Lifetime.read(stored.substring(0, headerBytesMax).asReadOnlyByteBuffer());
      return Slot.of(Row.of(stored.substring(lifetime.headerBytes()), counter, lifetime));
    }
    return Slot.of(state == TOMBSTONE ? Row.tombstone(counter) : Row.of(value(page, at), counter));
  }

  /** Shows the entry in a record. */
  void show(int address, EntryView view) {
    byte[] page = page(address);
    int at = at(address);
    int valueAt = at + KEY + keyBytes(page, at);
    view.showKey(page, at + KEY, valueAt);
    if (state(page, at) == PRESENT && (int) INT.get(page, at + CAPACITY) != ELSEWHERE) {
      long counter = (long) LONG.get(page, at + COUNTER);
      view.showPlain(counter, page, valueAt, valueAt + (int) INT.get(page, at + VALUE));
    }
  }

  /** Whether the key of a record has a row. */
  boolean hasRow(int address) {
    return state(page(address), at(address)) != REMOVED;
  }

  int valueBytes(int address) {
    byte[] page = page(address);
    int at = at(address);
    int value = (int) INT.get(page, at + VALUE);
    return (int) INT.get(page, at + CAPACITY) == ELSEWHERE ? large.get(value).size() : value;
  }

  int keyBytes(int address) {
    return keyBytes(page(address), at(address));
  }

  private static int keyBytes(byte[] page, int at) {
    return (int) INT.get(page, at) >>> KEY_BYTES_SHIFT;
  }

  /** The key of a record. */
  ByteString key(int address) {
    byte[] page = page(address);
    int at = at(address);
    return UnsafeByteOperations.unsafeWrap(page, at + KEY, keyBytes(page, at));
  }

  private int record(
      Namespace namespace, RowKind kind, ByteString key, ByteString value, int spare) {
    boolean isInline = value.size() <= INLINE_BYTES_MAX;
    int capacity = isInline ? value.size() + spare : 0;
    int size = aligned(KEY + key.size() + capacity);
    if (pageCount == 0 || end + size > pages[pageCount - 1].length) {
      addPage(size);
    }
    byte[] page = pages[pageCount - 1];
    int at = end;
    end += size;
    bytes += size;
    INT.set(page, at, label(kind, key));
    INT.set(page, at + SHARD, namespace.shard());
    LONG.set(page, at + EPOCH, namespace.epoch());
    key.copyTo(page, at + KEY);
    if (isInline) {
      // The alignment padding counts as capacity.
      INT.set(page, at + CAPACITY, size - KEY - key.size());
      INT.set(page, at + VALUE, value.size());
      value.copyTo(page, at + KEY + key.size());
    } else {
      INT.set(page, at + CAPACITY, ELSEWHERE);
      INT.set(page, at + VALUE, large.size());
      large.add(value);
      bytes += footprint(value);
    }
    return address(pageCount - 1, at);
  }

  /** A new page is up to half the size of all earlier ones, because most overlays stay small. */
  private void addPage(int bytesMin) {
    int first = pageCount == 0 ? 1 << UNIT_BITS : 0;
    int size = PagePool.PAGE_BYTES_MIN;
    while (size < PagePool.PAGE_BYTES_MAX && (size <= bytes / 4 || size < first + bytesMin)) {
      size *= 2;
    }
    if (pageCount == pages.length) {
      pages = Arrays.copyOf(pages, Math.max(4, pageCount * 2));
    }
    pages[pageCount++] = memory.takePage(Math.max(size, first + bytesMin));
    end = first;
  }

  /** Returns the pages to the pool. All addresses and keys handed out become invalid. */
  void free() {
    for (int i = 0; i < pageCount; i++) {
      memory.freePage(pages[i]);
    }
    pages = new byte[0][];
    pageCount = 0;
  }

  private void state(int address, Slot slot) {
    int state = REMOVED;
    long counter = 0;
    if (slot.row().isPresent()) {
      Row row = slot.row().get();
      int present = row.lifetime().hasHeader() ? TYPED : PRESENT;
      state = row.isTombstone() ? TOMBSTONE : present;
      counter = row.counter();
    }
    byte[] page = page(address);
    int at = at(address);
    state(page, at, state);
    LONG.set(page, at + COUNTER, counter);
  }

  private static int state(byte[] page, int at) {
    return (int) INT.get(page, at) & STATE_MASK;
  }

  private static void state(byte[] page, int at, int state) {
    INT.set(page, at, ((int) INT.get(page, at) & ~STATE_MASK) | state);
  }

  /** The first word of a record, without the state. */
  private static int label(RowKind kind, ByteString key) {
    return key.size() << KEY_BYTES_SHIFT | kind.code() << STATE_BITS;
  }

  /** Compares the keys of two records as unsigned bytes. */
  int compareKeys(int left, int right) {
    int leftKey = at(left) + KEY;
    int rightKey = at(right) + KEY;
    return Arrays.compareUnsigned(
        page(left),
        leftKey,
        leftKey + keyBytes(page(left), at(left)),
        page(right),
        rightKey,
        rightKey + keyBytes(page(right), at(right)));
  }

  /** The length of the common prefix of two different keys. */
  int mismatch(int left, int right) {
    int leftKey = at(left) + KEY;
    int rightKey = at(right) + KEY;
    return Arrays.mismatch(
        page(left),
        leftKey,
        leftKey + keyBytes(left),
        page(right),
        rightKey,
        rightKey + keyBytes(right));
  }

  /** Eight bytes of a key as a big-endian number, padded with zeros. */
  long keyWord(int address, int from) {
    byte[] page = page(address);
    int size = keyBytes(address);
    long word = 0;
    for (int i = from; i < from + Long.BYTES; i++) {
      word = word << Byte.SIZE | (i < size ? page[at(address) + KEY + i] & 0xff : 0);
    }
    return word;
  }

  /** Whether a record has this key, and is not dead. */
  boolean isOf(int address, Namespace namespace, RowKind kind, ByteString key) {
    byte[] page = page(address);
    int at = at(address);
    if (((int) INT.get(page, at) & ~STATE_MASK) != label(kind, key)
        || state(page, at) == DEAD
        || (int) INT.get(page, at + SHARD) != namespace.shard()
        || (long) LONG.get(page, at + EPOCH) != namespace.epoch()) {
      return false;
    }
    for (int i = 0, size = key.size(); i < size; i++) {
      if (page[at + KEY + i] != key.byteAt(i)) {
        return false;
      }
    }
    return true;
  }

  private ByteString value(byte[] page, int at) {
    int value = (int) INT.get(page, at + VALUE);
    return (int) INT.get(page, at + CAPACITY) == ELSEWHERE
        ? large.get(value)
        : ByteString.copyFrom(page, at + KEY + keyBytes(page, at), value);
  }

  private static ByteString valueOf(Slot slot) {
    if (slot.row().isEmpty()) {
      return ByteString.EMPTY;
    }
    Row row = slot.row().get();
    return row.lifetime().hasHeader() ? row.lifetime().header().concat(row.value()) : row.value();
  }

  private byte[] page(int address) {
    return pages[address >>> PAGE_BITS];
  }

  private static int at(int address) {
    return (address & ((1 << PAGE_BITS) - 1)) << UNIT_BITS;
  }

  private static long footprint(ByteString large) {
    return HeapBudget.footprint(large.size());
  }

  private static int address(int page, int at) {
    return page << PAGE_BITS | at >> UNIT_BITS;
  }

  private static int aligned(int size) {
    int unit = 1 << UNIT_BITS;
    return (size + unit - 1) & -unit;
  }
}
