package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.walk.StoredRow;

/**
 * Selects the rows of a page.
 *
 * @param range the key range
 * @param direction the order of the rows
 * @param rowsMax the maximum number of rows
 * @param bytesMax the maximum size of keys and values; the first row may exceed it
 * @param valueBytesMax the budget for values; the first that does not fit and all later ones are
 *     omitted. With 0, only keys are returned and counted
 */
public record PageQuery(
    KeyRange range, Direction direction, int rowsMax, long bytesMax, long valueBytesMax) {
  /** A page in ascending order. */
  public PageQuery(KeyRange range, int rowsMax, long bytesMax, long valueBytesMax) {
    this(range, Direction.FORWARD, rowsMax, bytesMax, valueBytesMax);
  }

  /** The bytes that a row counts towards {@link #bytesMax}. */
  long bytesOf(ByteString key, StoredRow row) {
    return (long) key.size() + (valueBytesMax == 0 ? 0 : row.valueBytes());
  }
}
