package io.flotilla.shardkv.store;

import com.google.common.collect.RangeSet;
import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.checkpoint.Checkpoint;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.walk.NamespacesWalk;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Entries read from files, without their large values.
 *
 * @param entries by key, with markers and with the keys that the range omits
 * @param unread the remaining key range; empty if all keys were read
 */
record OnDiskPage(List<Entry> entries, Optional<KeyRange> unread) {
  /** Keys that one read looks at, deleted ones included. */
  static final int KEYS_MAX = 4_096;

  /** Bytes of keys and small values that one read brings into memory. */
  static final long HELD_BYTES_MAX = 2 << 20;

  /** Read beyond the wanted rows after a marker, because memory may hide the next ones too. */
  private static final int SPARE_ROWS = 8;

  /** What a {@link NamespacesWalk} has found for a key. */
  record Entry(Namespace namespace, ByteString key, Optional<StoredRow> row, int shadowed) {}

  /** A row with its namespace and key. */
  record OnDiskRow(Namespace namespace, ByteString key, StoredRow row) {}

  /**
   * Reads from the start of {@code range} until it has {@code pages} pages plus one row, has looked
   * at {@code keysMax} keys, or holds too many bytes.
   */
  static OnDiskPage read(
      Checkpoint files,
      RangeSet<RowKey> gaps,
      List<Namespace> namespaces,
      PageQuery query,
      KeyRange range,
      int pages,
      int keysMax)
      throws StoreDamage {
    return read(files, gaps, namespaces, query, range, pages, keysMax, HELD_BYTES_MAX);
  }

  /** Reads as above, and ends with the entry that takes the page to {@code heldBytesMax}. */
  static OnDiskPage read(
      Checkpoint files,
      RangeSet<RowKey> gaps,
      List<Namespace> namespaces,
      PageQuery query,
      KeyRange range,
      int pages,
      int keysMax,
      long heldBytesMax)
      throws StoreDamage {
    Direction direction = query.direction();
    NamespacesWalk walk = new NamespacesWalk(range, direction);
    for (Namespace namespace : namespaces) {
      walk.add(namespace, files.walk(gaps, namespace, range, direction));
    }
    List<Entry> entries = new ArrayList<>();
    int rows = 0;
    long bytes = 0;
    long heldBytes = 0;
    while (!walk.atEnd()) {
      boolean isEnough =
          rows > (long) pages * query.rowsMax() + (entries.size() > rows ? SPARE_ROWS : 0)
              || (rows > 1 && bytes / pages > query.bytesMax());
      if (isEnough || entries.size() >= keysMax || heldBytes >= heldBytesMax) {
        return new OnDiskPage(entries, Optional.of(direction.rest(range, walk.key())));
      }
      Optional<StoredRow> row = walk.row();
      entries.add(new Entry(walk.namespace(), walk.key(), row, walk.shadowed()));
      heldBytes += walk.key().size() + (row.isPresent() ? row.get().row().value().size() : 0);
      if (row.isPresent() && !range.omits(walk.key())) {
        rows++;
        bytes += query.bytesOf(walk.key(), row.get());
      }
      walk.advance();
    }
    return new OnDiskPage(entries, Optional.empty());
  }
}
