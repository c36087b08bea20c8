package io.flotilla.shardkv.store.table;

import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.StoreDamage;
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

  /** False if a filter in memory rules the key out. Reads no file. */
  boolean mayContain(long fingerprint);

  /** False if a filter in memory rules out all keys that start with this one. Reads no file. */
  default boolean mayHavePrefix(byte[] tableKey) {
    return true;
  }

  Optional<TableRecord> find(byte[] key) throws StoreDamage;

  /** Walks the pairs from {@code from} on that lie before {@code to}. */
  Pairs walk(byte[] from, byte[] to, Direction direction) throws StoreDamage;

  /** The index, for a look at the keys of one page. */
  TableSearch index(int page) throws StoreDamage;

  /** Brings the filter into memory, if it is not there and the budget allows it. */
  default void loadFilter(boolean isOldest) throws StoreDamage {}

  /** Gives the filter's memory back for good. */
  default void dropFilter() {}
}
