package io.flotilla.shardkv.store.memory;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.walk.LayerWalk;
import io.flotilla.shardkv.store.walk.Slot;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * An overlay's entries for one namespace and kind, hashed for point reads. Keys are sorted lazily,
 * because most tables are never scanned between two checkpoints. Removed keys are not sorted, so
 * they do not slow down scans.
 *
 * <p>On the group's loop. Once the table is frozen, the file loop may call {@link #sorted}
 * concurrently.
 */
final class RowTable {
  /** The estimated heap overhead of a key in the sorted set. */
  private static final int ORDERED_BYTES = 80;

  private final RowPages pages;
  private final KeyIndex index;
  private final TreeSet<ByteString> ordered = new TreeSet<>(KeyOrder.UNSIGNED);

  /** Whether writes keep the sorted set up to date. */
  private boolean isWalked;

  /** The last record that the lazy sort has processed. */
  private int orderedTo = RowPages.NONE;

  private boolean isOrdered;
  private long liveBytes;
  private long rows;

  /**
   * @param memory provides the pages
   * @param isWalked whether scans are expected; keys are then sorted on insertion instead of during
   *     the first scan
   */
  RowTable(TableMemory memory, boolean isWalked) {
    this.pages = new RowPages(memory);
    this.index = new KeyIndex(memory, pages);
    this.isWalked = isWalked;
    this.isOrdered = isWalked;
  }

  Slot get(ByteString key) {
    int record = index.find(key);
    return record == RowPages.NONE ? Slot.UNKNOWN : pages.slot(record);
  }

  /** Whether {@link #get} would find something, without the cost of a copy. */
  boolean knows(ByteString key) {
    return index.find(key) != RowPages.NONE;
  }

  /**
   * Those of {@code keys} that the table at the same position does not know.
   *
   * <p>A lookup mostly waits for two cache misses, on its slot and on its record. Each has its own
   * short loop here, so that the processor overlaps the misses of all keys.
   */
  static List<RowKey> unknown(RowTable[] tables, List<RowKey> keys) {
    int[] hashes = new int[tables.length];
    int[] records = new int[tables.length];
    int[] keyBytes = new int[tables.length];
    for (int i = 0; i < tables.length; i++) {
      hashes[i] = KeyIndex.hash(keys.get(i).key());
    }
    for (int i = 0; i < tables.length; i++) {
      records[i] = tables[i].index.first(hashes[i]);
    }
    for (int i = 0; i < tables.length; i++) {
      if (records[i] != RowPages.NONE) {
        records[i] = tables[i].index.candidate(hashes[i]);
      }
    }
    for (int i = 0; i < tables.length; i++) {
      keyBytes[i] = records[i] == RowPages.NONE ? -1 : tables[i].pages.keyBytes(records[i]);
    }
    List<RowKey> unknown = new ArrayList<>();
    for (int i = 0; i < tables.length; i++) {
      if (keyBytes[i] < 0 || !tables[i].knows(keys.get(i).key())) {
        unknown.add(keys.get(i));
      }
    }
    return unknown;
  }

  /** Sets the entry of a key and returns the growth of {@link #bytes}. */
  long put(ByteString key, Slot slot) {
    long before = bytes();
    int record = index.find(key);
    boolean hadRow = record != RowPages.NONE && pages.hasRow(record);
    if (record == RowPages.NONE) {
      record = pages.add(key, slot);
      index.add(key, record);
      liveBytes += key.size();
    } else {
      liveBytes -= pages.valueBytes(record);
      int now = pages.set(record, slot);
      if (now != record) {
        index.move(key, record, now);
        record = now;
      }
    }
    liveBytes += pages.valueBytes(record);
    if (pages.hasRow(record) != hadRow) {
      rows += hadRow ? -1 : 1;
      enter(record);
    }
    return bytes() - before;
  }

  private void enter(int record) {
    if (isWalked && pages.hasRow(record)) {
      ordered.add(pages.key(record));
    } else if (isWalked) {
      ordered.remove(pages.key(record));
    }
  }

  /** Returns the memory to the pool. The table and the keys that it handed out become invalid. */
  void free() {
    pages.free();
    index.free();
  }

  /** Merges a newer table into this one. */
  void absorb(RowTable newer) {
    for (int record = newer.pages.after(RowPages.NONE);
        record != RowPages.NONE;
        record = newer.pages.after(record)) {
      put(newer.pages.key(record), newer.pages.slot(record));
    }
  }

  /** Estimated bytes on the heap. */
  long bytes() {
    return pages.bytes() + index.bytes() + (long) ordered.size() * ORDERED_BYTES;
  }

  /** Bytes of the keys and values of its rows, removed keys included. */
  long liveBytes() {
    return liveBytes;
  }

  long rows() {
    return rows;
  }

  /** Walks the rows from a {@link Direction#start}. Valid until a row is added or removed. */
  LayerWalk walk(ByteString start, Direction direction) {
    order(Integer.MAX_VALUE);
    if (direction == Direction.FORWARD) {
      return new KeyWalk(ordered.tailSet(start, true).iterator());
    }
    return new KeyWalk(
        (start.isEmpty() ? ordered : ordered.headSet(start, false)).descendingIterator());
  }

  /**
   * Walks forward like {@link #walk}, but keeps no order that later writes would have to maintain.
   * Each call visits every row.
   */
  LayerWalk walkOnce(ByteString start) {
    PriorityQueue<Integer> heap = new PriorityQueue<>(pages::compareKeys);
    for (int record = pages.after(RowPages.NONE);
        record != RowPages.NONE;
        record = pages.after(record)) {
      if (pages.hasRow(record) && KeyOrder.compare(pages.key(record), start) >= 0) {
        heap.add(record);
      }
    }
    return new KeyWalk(Stream.generate(heap::remove).limit(heap.size()).map(pages::key).iterator());
  }

  /**
   * Sorts up to {@code max} keys for the next walk. Returns the number processed; fewer than {@code
   * max} means that all are sorted.
   */
  int order(int max) {
    isWalked = true;
    int looked = 0;
    while (!isOrdered && looked < max) {
      int next = pages.after(orderedTo);
      if (next == RowPages.NONE) {
        isOrdered = true;
      } else {
        orderedTo = next;
        looked++;
        if (pages.hasRow(next)) {
          ordered.add(pages.key(next));
        }
      }
    }
    return looked;
  }

  /** Whether the table was scanned, or is expected to be. */
  boolean isWalked() {
    return isWalked;
  }

  /** Walks all keys in a private sorted copy that shares no state with {@link #walk}. */
  LayerWalk sorted() {
    int[] records = new int[index.size()];
    int record = RowPages.NONE;
    for (int i = 0; i < records.length; i++) {
      record = pages.after(record);
      records[i] = record;
    }
    return new RecordWalk(RecordSort.byKey(pages, records));
  }

  /** A walk over records of a frozen table. It needs no lookups, because no record moves. */
  private final class RecordWalk implements LayerWalk {
    private final int[] records;
    private int next;
    private int record = RowPages.NONE;
    private ByteString key = ByteString.EMPTY;

    RecordWalk(int[] records) {
      this.records = records;
    }

    @Override
    public boolean atEnd() {
      return record == RowPages.NONE;
    }

    @Override
    public ByteString key() {
      return key;
    }

    @Override
    public Optional<StoredRow> row() {
      return pages.slot(record).row().map(StoredRow::inMemory);
    }

    @Override
    public void advance() {
      record = next < records.length ? records[next++] : RowPages.NONE;
      key = atEnd() ? ByteString.EMPTY : pages.key(record);
    }
  }

  /** A walk over some of the keys. */
  private final class KeyWalk implements LayerWalk {
    private final Iterator<ByteString> keys;
    private Optional<ByteString> key = Optional.empty();

    KeyWalk(Iterator<ByteString> keys) {
      this.keys = keys;
    }

    @Override
    public boolean atEnd() {
      return key.isEmpty();
    }

    @Override
    public ByteString key() {
      return key.orElseThrow();
    }

    @Override
    public Optional<StoredRow> row() {
      return get(key.orElseThrow()).row().map(StoredRow::inMemory);
    }

    @Override
    public void advance() {
      key = keys.hasNext() ? Optional.of(keys.next()) : Optional.empty();
    }
  }
}
