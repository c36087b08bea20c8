package io.flotilla.base.shard;

import com.google.protobuf.ByteString;
import java.util.Comparator;

/**
 * Compares keys as unsigned bytes. Protobuf's comparator allocates two iterators per comparison.
 */
public final class KeyOrder {
  public static final Comparator<ByteString> UNSIGNED = KeyOrder::compare;

  private KeyOrder() {}

  public static int compare(ByteString left, ByteString right) {
    return compareFrom(0, left, right);
  }

  /** The same order for keys that all start with {@code prefix}. It compares only the rest. */
  public static Comparator<ByteString> behind(ByteString prefix) {
    int shared = prefix.size();
    return (left, right) -> compareFrom(shared, left, right);
  }

  private static int compareFrom(int from, ByteString left, ByteString right) {
    int common = Math.min(left.size(), right.size());
    for (int i = from; i < common; i++) {
      int order = (left.byteAt(i) & 0xff) - (right.byteAt(i) & 0xff);
      if (order != 0) {
        return order;
      }
    }
    return left.size() - right.size();
  }

  /** A prefix of all keys from {@code from} on that lie before {@code to}; it may be empty. */
  public static ByteString sharedPrefix(ByteString from, ByteString to) {
    int shared = commonPrefix(from, to).size();
    // The end is exclusive: all keys from "a/" to "a0" start with "a/".
    boolean endsAtSuccessor =
        shared == to.size() - 1
            && shared < from.size()
            && (from.byteAt(shared) & 0xff) + 1 == (to.byteAt(shared) & 0xff);
    return from.substring(0, endsAtSuccessor ? shared + 1 : shared);
  }

  /** The longest prefix of both keys. */
  public static ByteString commonPrefix(ByteString one, ByteString other) {
    int shared = 0;
    while (shared < Math.min(one.size(), other.size())
        && one.byteAt(shared) == other.byteAt(shared)) {
      shared++;
    }
    return one.substring(0, shared);
  }
}
