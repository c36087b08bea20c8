package io.flotilla.shardkv.group;

import io.flotilla.shardkv.rules.PreviousValues;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.RowSource;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finds the rows in files whose values one log entry will keep as previous values. A range delete
 * or a reap does not name its keys, and their values may exceed the heap. So this looks at their
 * heads first, and chooses no more than the entry may keep. On the read loop.
 */
final class PreviousRows {
  private final PreviousValues kept;
  private final Consumer<RowKey> found;
  private int bytesLeft;

  /** Passes the rows to {@code found}. */
  PreviousRows(PreviousValues kept, Consumer<RowKey> found) {
    this.kept = kept;
    this.found = found;
    this.bytesLeft = kept.entryBytesMax();
  }

  /** Chooses among the first {@code max} rows of a range. */
  void chooseIn(RowSource files, Namespace namespace, KeyRange range, int max) throws StoreDamage {
    for (KeyHead row : files.scan(namespace, RowKind.DATA, range.from()).heads(range, max)) {
      if (kept.covers(row.key()) && row.head().valueBytes() <= bytesLeft) {
        bytesLeft -= row.head().valueBytes();
        found.accept(new RowKey(namespace, RowKind.DATA, row.key()));
      }
    }
  }

  /** Chooses among {@code rows}. */
  void chooseOf(RowSource files, List<RowKey> rows) throws StoreDamage {
    for (RowKey row : rows) {
      if (kept.covers(row.key())) {
        chooseIn(files, row.namespace(), KeyRange.ofPrefix(row.key()).atOrBelow(row.key()), 1);
      }
    }
  }
}
