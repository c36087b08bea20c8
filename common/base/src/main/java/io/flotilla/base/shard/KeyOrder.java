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
    int common = Math.min(left.size(), right.size());
    for (int i = 0; i < common; i++) {
      int order = (left.byteAt(i) & 0xff) - (right.byteAt(i) & 0xff);
      if (order != 0) {
        return order;
      }
    }
    return left.size() - right.size();
  }
}
