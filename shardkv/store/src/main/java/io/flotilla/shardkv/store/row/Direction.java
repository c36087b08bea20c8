package io.flotilla.shardkv.store.row;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;

/** The order in which a walk visits keys. */
public enum Direction {
  FORWARD,
  BACKWARD;

  /** Negative if a walk reaches {@code one} first. */
  public int compare(ByteString one, ByteString other) {
    return this == FORWARD ? KeyOrder.compare(one, other) : KeyOrder.compare(other, one);
  }

  /**
   * The bound at which a walk of {@code range} starts. A forward walk includes it and a backward
   * walk does not. Empty means unbounded.
   */
  public ByteString start(KeyRange range) {
    return this == FORWARD ? range.from() : range.to();
  }

  /** Whether a walk that has reached {@code key} has left {@code range}. */
  public boolean isPast(KeyRange range, ByteString key) {
    return this == FORWARD ? !range.isBelowEnd(key) : KeyOrder.compare(key, range.from()) < 0;
  }

  /** What remains of {@code range} for a walk that is at {@code key}, that key included. */
  public KeyRange rest(KeyRange range, ByteString key) {
    return this == FORWARD ? range.atOrAfter(key) : range.atOrBelow(key);
  }

  /** The part of {@code range} that a walk visits before {@code rest}. */
  public KeyRange before(KeyRange range, KeyRange rest) {
    return this == FORWARD ? range.below(rest.from()) : range.atOrAfter(rest.to());
  }
}
