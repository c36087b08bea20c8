package io.flotilla.shardkv.store.row;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.LockKeys;
import io.flotilla.base.shard.PageKey;

/**
 * A half-open range of keys in unsigned order.
 *
 * @param from the inclusive lower bound
 * @param to the exclusive upper bound; empty for none
 * @param omitsLockKeys whether a walk of its rows passes over the {@link LockKeys}
 * @param omitsPages the same for each {@link PageKey}. Only scans do that, so it is in no command
 */
public record KeyRange(ByteString from, ByteString to, boolean omitsLockKeys, boolean omitsPages) {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /** A range with the pages between its bounds. */
  public KeyRange(ByteString from, ByteString to, boolean omitsLockKeys) {
    this(from, to, omitsLockKeys, false);
  }

  /** All keys between two bounds. */
  public KeyRange(ByteString from, ByteString to) {
    this(from, to, false);
  }

  /** The keys that start with {@code prefix}. */
  public static KeyRange ofPrefix(ByteString prefix) {
    int end = prefix.size();
    while (end > 0 && prefix.byteAt(end - 1) == -1) {
      end--;
    }
    if (end == 0) {
      return new KeyRange(prefix, ByteString.EMPTY);
    }
    byte[] above = prefix.substring(0, end).toByteArray();
    above[end - 1]++;
    return new KeyRange(prefix, ByteString.copyFrom(above));
  }

  /**
   * What a client's call selects : the keys with {@code prefix} from {@code from} on, and below
   * {@code to} unless it is empty.
   */
  public static KeyRange of(ByteString prefix, ByteString from, ByteString to) {
    KeyRange range =
        ofPrefix(prefix).atOrAfter(from).omittingLockKeys(!LockKeys.areAskedFor(prefix));
    return to.isEmpty() ? range : range.below(to);
  }

  /** The same bounds, with or without the keys of locks. */
  public KeyRange omittingLockKeys(boolean omits) {
    return new KeyRange(from, to, omits, omitsPages);
  }

  /** The same bounds, with or without pages. */
  public KeyRange omittingPages(boolean omits) {
    return new KeyRange(from, to, omitsLockKeys, omits);
  }

  /** Whether a walk of this range passes over {@code key}. */
  public boolean omits(ByteString key) {
    return (omitsLockKeys && LockKeys.is(key)) || (omitsPages && PageKey.is(key));
  }

  /** Whether a key can be in both ranges. */
  public boolean overlaps(KeyRange other) {
    return contains(other.from) || other.contains(from);
  }

  /** The part of this range after {@code key}. */
  public KeyRange after(ByteString key) {
    return KeyOrder.compare(key, from) < 0
        ? this
        : new KeyRange(key.concat(ZERO), to, omitsLockKeys, omitsPages);
  }

  /** The part of this range from {@code key} on. */
  public KeyRange atOrAfter(ByteString key) {
    return KeyOrder.compare(key, from) <= 0
        ? this
        : new KeyRange(key, to, omitsLockKeys, omitsPages);
  }

  /** The part of this range up to and including {@code key}. */
  public KeyRange atOrBelow(ByteString key) {
    return below(key.concat(ZERO));
  }

  /** The part of this range below {@code key}. */
  public KeyRange below(ByteString key) {
    return isBelowEnd(key) ? new KeyRange(from, key, omitsLockKeys, omitsPages) : this;
  }

  /** Whether {@code key} is between the bounds. */
  public boolean contains(ByteString key) {
    return KeyOrder.compare(key, from) >= 0 && isBelowEnd(key);
  }

  /** Whether {@code key} is below the upper bound. */
  public boolean isBelowEnd(ByteString key) {
    return to.isEmpty() || KeyOrder.compare(key, to) < 0;
  }
}
