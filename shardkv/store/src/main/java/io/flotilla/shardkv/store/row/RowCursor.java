package io.flotilla.shardkv.store.row;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;

/**
 * A walk over rows in unsigned order of their keys, one row at a time, so that the caller decides
 * how much work one turn of its loop may do.
 *
 * <p>On the group's loop. Valid until the namespace it walks is changed, a checkpoint is begun or
 * ends, or a restore takes over.
 */
public interface RowCursor {
  /**
   * Steps to the next row; before the first call there is none.
   *
   * @return false at the end; then {@link #key} and {@link #row} mean nothing
   */
  boolean next() throws StoreDamage;

  /** The current key. */
  ByteString key();

  /** The current row. */
  Row row();

  /** Uses up a new cursor for its first {@code max} live rows of {@code range}. */
  default List<KeyHead> heads(KeyRange range, int max) throws StoreDamage {
    List<KeyHead> heads = new ArrayList<>();
    while (heads.size() < max && next() && range.isBelowEnd(key())) {
      if (!row().isTombstone() && !range.omits(key())) {
        heads.add(new KeyHead(key(), row().head()));
      }
    }
    return heads;
  }
}
