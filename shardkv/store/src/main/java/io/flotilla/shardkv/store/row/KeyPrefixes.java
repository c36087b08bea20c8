package io.flotilla.shardkv.store.row;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;

/**
 * The prefixes of a key that filters know: those that end at one of its first separators. A
 * separator is a slash, a colon, or the two zeros that end a text in a tuple.
 *
 * <p>Whether a byte ends a prefix does not depend on the bytes after it, so a key has all the
 * prefixes that its own prefixes have. Stored filters rely on this rule, so it must not change.
 */
public final class KeyPrefixes {
  /** The most prefixes of one key. */
  public static final int DEPTH_MAX = 8;

  /** What {@link #next} returns if no separator follows. */
  public static final int NONE = -1;

  private KeyPrefixes() {}

  /** The longest such prefix that all keys of a range have; empty if there is none. */
  public static ByteString of(KeyRange range) {
    ByteString shared = KeyOrder.sharedPrefix(range.from(), range.to());
    return shared.substring(0, end(shared.toByteArray(), 0, DEPTH_MAX));
  }

  /**
   * The end of the last of the first {@code depth} separators from {@code from} on, or else that.
   */
  public static int end(byte[] key, int from, int depth) {
    int end = from;
    for (int i = 0; i < depth; i++) {
      int next = next(key, end, key.length);
      if (next == NONE) {
        break;
      }
      end = next;
    }
    return end;
  }

  /** The end of the first separator from {@code from} on, in a key of this length. */
  public static int next(byte[] key, int from, int length) {
    for (int at = from; at < length; at++) {
      // A longer run of zeros, as in a small number, counts once.
      boolean endsText =
          key[at] == 0 && at > 0 && key[at - 1] == 0 && (at == 1 || key[at - 2] != 0);
      if (key[at] == '/' || key[at] == ':' || endsText) {
        return at + 1;
      }
    }
    return NONE;
  }
}
