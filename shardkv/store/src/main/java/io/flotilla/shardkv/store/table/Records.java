package io.flotilla.shardkv.store.table;

import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.walk.EntryView;
import io.flotilla.shardkv.store.walk.EntryWalk;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The verified records in a table's MapDB map, in one of the two layouts. Any loop. */
sealed interface Records permits PairRecords, BlockRecords, IntactRecords {
  /**
   * An encoded record with its key. The walk may reuse the bytes of the record at its next step.
   */
  final class Pair {
    final byte[] key;
    final ByteBuffer record;

    Pair(byte[] key, ByteBuffer record) {
      this.key = key;
      this.record = record;
    }

    /** The same with bytes of its own. */
    Pair copy() {
      return new Pair(key, ByteBuffer.allocate(record.remaining()).put(record.duplicate()).flip());
    }
  }

  /** A walk. Not thread-safe. */
  interface Pairs {
    /** Empty at the end. */
    Optional<Pair> next() throws StoreDamage;
  }

  /** A walk for a merge, in one namespace and kind. Not thread-safe. */
  interface Entries {
    /** See {@link EntryWalk#next}. */
    boolean next(EntryView view) throws StoreDamage;

    /** The current record, which is valid until the next step. */
    ByteBuffer record();
  }

  /** The search for one key; see {@link Lookup}. Not thread-safe. */
  interface Search {
    Optional<TableRecord> finish() throws StoreDamage;
  }

  /** False if a filter in memory rules the key out. Reads no file. */
  boolean mayContain(long fingerprint);

  Search search(byte[] key);

  /** Walks the pairs from {@code from} on that lie before {@code to}. */
  Pairs walk(byte[] from, byte[] to, Direction direction) throws StoreDamage;

  /** The same forward, for a merge. {@code from} lies before {@code to}. */
  default Entries entries(byte[] from, byte[] to) throws StoreDamage {
    Pairs pairs = walk(from, to, Direction.FORWARD);
    return new Entries() {
      private Optional<Pair> pair = Optional.empty();

      @Override
      public boolean next(EntryView view) throws StoreDamage {
        pair = pairs.next();
        if (pair.isEmpty()) {
          return false;
        }
        byte[] key = pair.get().key;
        ByteBuffer record = record();
        int at = record.arrayOffset() + record.position();
        view.showKey(key, TableKey.PREFIX_BYTES, key.length);
        TableRecord.show(record.array(), at, at + record.remaining(), view);
        return true;
      }

      @Override
      public ByteBuffer record() {
        return pair.orElseThrow().record;
      }
    };
  }

  /** The index, for a look at the keys of one page. */
  TableSearch index(int page) throws StoreDamage;

  /** Brings the filter into memory, if it is not there and the budget allows it. */
  default void loadFilter(boolean isOldest) throws StoreDamage {}

  /** Gives the filter's memory back for good. */
  default void dropFilter() {}
}
