package io.flotilla.client.atomically;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Whose work the receipt of an {@code IdempotencyKey} stands for. It is stored in a key of its own,
 * because all releases must agree on the name and value of the receipt.
 *
 * @param store the prefix of the store that has made the call
 * @param first the lowest key that the work has written; without writes, {@code store}
 * @param last the highest one. A prefix that has both has all
 */
public record ReceiptScope(ByteString store, ByteString first, ByteString last) {
  /** Follows the receipt's key, so the same rights and the same {@code {tag}} apply to both. */
  public static final String SUFFIX = "\0scope";

  private static final ByteString SUFFIX_BYTES = ByteString.copyFromUtf8(SUFFIX);
  private static final Pattern VALUE =
      Pattern.compile("scope:(\\p{XDigit}*),(\\p{XDigit}*),(\\p{XDigit}*)");

  /** The receipts of calls inside the work have scopes of their own, and do not count. */
  public static ReceiptScope of(
      ByteString store, ByteString receipt, Collection<ByteString> written) {
    Collection<ByteString> keys =
        written.stream()
            .filter(key -> !key.equals(receipt) && !isKey(key) && !written.contains(keyOf(key)))
            .toList();
    return keys.isEmpty()
        ? new ReceiptScope(store, store, store)
        : new ReceiptScope(
            store,
            Collections.min(keys, KeyOrder.UNSIGNED),
            Collections.max(keys, KeyOrder.UNSIGNED));
  }

  /** The key that holds the scope of a receipt. */
  public static ByteString keyOf(ByteString receipt) {
    return receipt.concat(SUFFIX_BYTES);
  }

  /** Whether {@code key} is named like that. */
  public static boolean isKey(ByteString key) {
    return key.size() > SUFFIX_BYTES.size() && key.endsWith(SUFFIX_BYTES);
  }

  /** The reverse of {@link #keyOf}. */
  public static ByteString receiptOf(ByteString key) {
    return key.substring(0, key.size() - SUFFIX_BYTES.size());
  }

  /** Reads a stored scope; empty for any other value. */
  public static Optional<ReceiptScope> parse(ByteString value) {
    Matcher parts = VALUE.matcher(value.toStringUtf8());
    try {
      return parts.matches()
          ? Optional.of(new ReceiptScope(bytes(parts, 1), bytes(parts, 2), bytes(parts, 3)))
          : Optional.empty();
    } catch (IllegalArgumentException oddDigits) {
      return Optional.empty();
    }
  }

  /** It is text whatever the keys are, so a store of text can scan it as it can the receipt. */
  public ByteString value() {
    return ByteString.copyFromUtf8("scope:" + hex(store) + "," + hex(first) + "," + hex(last));
  }

  private static ByteString bytes(Matcher parts, int number) {
    return ByteString.copyFrom(HexFormat.of().parseHex(parts.group(number)));
  }

  private static String hex(ByteString bytes) {
    return HexFormat.of().formatHex(bytes.toByteArray());
  }
}
