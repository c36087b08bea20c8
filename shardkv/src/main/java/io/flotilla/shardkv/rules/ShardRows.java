package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.HeadHint;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowHead;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.RowSource;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.List;
import java.util.Optional;

/**
 * The rules' view of a group's rows. On the group's loop; limits and failures are those of {@link
 * io.flotilla.shardkv.store.KvStore}.
 */
public interface ShardRows extends RowSource {
  /** The row of a key. */
  Optional<Row> get(Namespace namespace, RowKind kind, ByteString key) throws StoreDamage;

  /** The {@link RowHead#of head} of a data row. */
  default Optional<RowHead> head(Namespace namespace, ByteString key) throws StoreDamage {
    return RowHead.of(get(namespace, RowKind.DATA, key));
  }

  /** The same head, which the leader's hint may make cheaper to find. */
  default Optional<RowHead> head(Namespace namespace, ByteString key, HeadHint hint)
      throws StoreDamage {
    return head(namespace, key);
  }

  /** The first {@code max} live data rows of a range. */
  default List<KeyHead> heads(Namespace namespace, KeyRange range, int max) throws StoreDamage {
    return scan(namespace, RowKind.DATA, range.from()).heads(range, max);
  }

  /** Passes on the {@link #heads} without holding them all. The action must change no row. */
  default void forEachHead(Namespace namespace, KeyRange range, int max, KeyHead.Visitor action)
      throws StoreDamage {
    heads(namespace, range, max).forEach(action::visit);
  }

  /** Sets the row of a key. */
  void put(Namespace namespace, RowKind kind, ByteString key, Row row);

  /** Puts a live data row whose key has a live row now. */
  default void overwrite(Namespace namespace, ByteString key, Row row) {
    put(namespace, RowKind.DATA, key, row);
  }

  /** Puts a session row that is likely to be removed soon. Its key must have no row. */
  default void putBrief(Namespace namespace, ByteString key, Row row) {
    put(namespace, RowKind.SESSION, key, row);
  }

  /** Removes the row of a key. */
  void remove(Namespace namespace, RowKind kind, ByteString key);

  /** Valid until one of the rows changes. */
  @Override
  RowCursor scan(Namespace namespace, RowKind kind, ByteString fromInclusive);

  /** Removes all rows of a namespace. */
  void dropNamespace(Namespace namespace);
}
