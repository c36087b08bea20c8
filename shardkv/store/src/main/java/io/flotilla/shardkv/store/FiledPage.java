package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.walk.NamespacesWalk;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Rows read from files, without their large values.
 *
 * @param rows by key
 * @param unread the remaining key range; empty if all keys were read
 */
record FiledPage(List<FiledRow> rows, Optional<KeyRange> unread) {
  /** Keys that one read looks at, deleted ones included. */
  static final int KEYS_MAX = 4_096;

  /** Bytes of keys and small values that one read brings into memory. */
  private static final long HELD_BYTES_MAX = 2 << 20;

  /** A row with its namespace and key. */
  record FiledRow(Namespace namespace, ByteString key, StoredRow row) {}

  /**
   * Reads from the start of {@code range} until it has {@code pages} pages plus one row, has looked
   * at {@code keysMax} keys, or holds too many bytes.
   */
  static FiledPage read(
      Checkpoint files,
      List<Namespace> namespaces,
      PageQuery query,
      KeyRange range,
      int pages,
      int keysMax)
      throws StoreDamage {
    Direction direction = query.direction();
    NamespacesWalk walk = new NamespacesWalk(range, direction);
    for (Namespace namespace : namespaces) {
      walk.add(namespace, files.walk(namespace, range, direction));
    }
    List<FiledRow> rows = new ArrayList<>();
    long bytes = 0;
    long heldBytes = 0;
    for (int keys = 0; !walk.atEnd(); keys++) {
      boolean isEnough =
          rows.size() > (long) pages * query.rowsMax()
              || (rows.size() > 1 && bytes / pages > query.bytesMax());
      if (isEnough || keys >= keysMax || heldBytes >= HELD_BYTES_MAX) {
        return new FiledPage(rows, Optional.of(direction.rest(range, walk.key())));
      }
      if (walk.row().isPresent() && !range.omits(walk.key())) {
        StoredRow row = walk.row().get();
        rows.add(new FiledRow(walk.namespace(), walk.key(), row));
        bytes += query.bytesOf(walk.key(), row);
        heldBytes += walk.key().size() + row.row().value().size();
      }
      walk.advance();
    }
    return new FiledPage(rows, Optional.empty());
  }
}
