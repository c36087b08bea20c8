package io.flotilla.shardkv.store.row;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;

/**
 * The value and version of a key.
 *
 * @param value the bytes; empty in a tombstone
 * @param counter the shard's modification counter when it was written: the row's version
 * @param isTombstone whether it marks the key as deleted; the store keeps a tombstone like any
 *     other row until it is removed
 * @param lifetime when the row ends
 */
public record Row(ByteString value, long counter, boolean isTombstone, Lifetime lifetime) {
  public Row {
    Check.that(!isTombstone || value.isEmpty(), "a tombstone with a value");
  }

  /** A row that holds a value. */
  public static Row of(ByteString value, long counter) {
    return new Row(value, counter, false, Lifetime.FOREVER);
  }

  /** A row that holds a value for a lifetime. */
  public static Row of(ByteString value, long counter, Lifetime lifetime) {
    return new Row(value, counter, false, lifetime);
  }

  /** The same version and lifetime with other bytes. */
  public Row withValue(ByteString other) {
    return of(other, counter, lifetime);
  }

  /** The row without its value. */
  public RowHead head() {
    return new RowHead(counter, value.size(), lifetime);
  }

  /** A row that says the key was deleted. */
  public static Row tombstone(long counter) {
    return new Row(ByteString.EMPTY, counter, true, Lifetime.FOREVER);
  }
}
