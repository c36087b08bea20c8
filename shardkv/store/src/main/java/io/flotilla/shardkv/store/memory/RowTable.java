package io.flotilla.shardkv.store.memory;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.walk.EntryView;
import io.flotilla.shardkv.store.walk.EntryWalk;
import io.flotilla.shardkv.store.walk.LayerWalk;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Lists an overlay's records of one namespace and kind, for walks. Keys are sorted lazily, because
 * most tables are never scanned between two checkpoints. Removed keys are not sorted, so they do
 * not slow down scans. Owned like {@link Overlay}.
 */
final class RowTable {
  /** The estimated heap overhead of a key in the sorted set. */
  private static final int ORDERED_BYTES = 80;

  private static final int[] NO_RECORDS = {};

  private final Namespace namespace;
  private final RowKind kind;
  private final RowPages pages;
  private final KeyIndex index;
  private final TreeSet<ByteString> ordered = new TreeSet<>(KeyOrder.UNSIGNED);

  /** The first {@link #count} are the records in write order, with the dead ones. */
  private int[] records = NO_RECORDS;

  private int count;

  /** Whether writes keep the sorted set up to date. */
  private boolean isWalked;

  /** How many records the lazy sort has processed. */
  private int orderedTo;

  private boolean isOrdered;
  private long rows;

  /**
   * @param isWalked whether scans are expected; keys are then sorted on insertion instead of during
   *     the first scan
   */
  RowTable(Namespace namespace, RowKind kind, RowPages pages, KeyIndex index, boolean isWalked) {
    this.namespace = namespace;
    this.kind = kind;
    this.pages = pages;
    this.index = index;
    this.isWalked = isWalked;
    this.isOrdered = isWalked;
  }

  /** Lists a new record. */
  void add(int record) {
    if (count == records.length) {
      records = Arrays.copyOf(records, count + count / 2 + 1);
    }
    records[count++] = record;
  }

  /** The key of a record has got a row, or has lost it. */
  void changed(int record) {
    rows += pages.hasRow(record) ? 1 : -1;
    if (isWalked && pages.hasRow(record)) {
      ordered.add(pages.key(record));
    } else if (isWalked) {
      ordered.remove(pages.key(record));
    }
  }

  /** One record for each key, removed keys included. */
  IntStream records() {
    return Arrays.stream(records, 0, count).filter(record -> !pages.isDead(record));
  }

  /** How many records were listed, the dead ones included. */
  int count() {
    return count;
  }

  /** The live row of a listed record, if it has one. */
  Optional<KeyHead> head(int number) {
    int record = records[number];
    return pages.isDead(record)
        ? Optional.empty()
        : pages.head(record).map(head -> new KeyHead(pages.key(record), head));
  }

  /** Estimated bytes on the heap, without the records themselves. */
  long bytes() {
    return (long) count * Integer.BYTES + (isWalked ? (long) ordered.size() * ORDERED_BYTES : 0);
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
    records()
        .filter(record -> pages.hasRow(record) && KeyOrder.compare(pages.key(record), start) >= 0)
        .forEach(heap::add);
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
      if (orderedTo == count) {
        isOrdered = true;
      } else {
        int next = records[orderedTo++];
        looked++;
        if (!pages.isDead(next) && pages.hasRow(next)) {
          ordered.add(pages.key(next));
        }
      }
    }
    return looked;
  }

  /** A copy of the first sorted key from {@code key} on. */
  Optional<ByteString> ceiling(ByteString key) {
    return Optional.ofNullable(ordered.ceiling(key))
        .map(found -> ByteString.copyFrom(found.toByteArray()));
  }

  /** Whether the table was scanned, or is expected to be. */
  boolean isWalked() {
    return isWalked;
  }

  /** Walks all keys in a private sorted copy that shares no state with {@link #walk}. */
  EntryWalk sorted() {
    return new RecordWalk(RecordSort.byKey(pages, records().toArray()));
  }

  /** A walk over records of a frozen table. It needs no lookups, because no record moves. */
  private final class RecordWalk implements EntryWalk {
    /** Records lie in the order of their writes, so the walk waits for this many at once. */
    private static final int AHEAD_RECORDS = 16;

    private final int[] records;

    /** Takes the touched bytes, so that the compiler keeps their loads. */
    private final int[] touched = new int[1];

    private int next;

    RecordWalk(int[] records) {
      this.records = records;
    }

    @Override
    public boolean next(EntryView view) {
      if (next == records.length) {
        return false;
      }
      if (next % AHEAD_RECORDS == 0) {
        for (int i = next; i < Math.min(records.length, next + AHEAD_RECORDS); i++) {
          touched[0] += pages.touch(records[i], kind);
        }
      }
      pages.show(records[next++], view);
      return true;
    }

    @Override
    public Optional<StoredRow> row() {
      return pages.slot(records[next - 1]).row().map(StoredRow::inMemory);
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
      return pages.slot(index.find(namespace, kind, key())).row().map(StoredRow::inMemory);
    }

    @Override
    public void advance() {
      key = keys.hasNext() ? Optional.of(keys.next()) : Optional.empty();
    }
  }
}
