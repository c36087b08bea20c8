package io.flotilla.base.shard;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;

/**
 * What all parts of the product know about the collections of the Redis port. A collection is a
 * <i>head</i> at its own key, and a large one also has rows at {@link PageKey}s. The head's value
 * starts with the id of those pages, or with 0 if it has none. Only the port reads the rest. Pure.
 */
public final class CollectionRows {
  /** The refusal of an append, an increment or a conditional put. */
  public static final String WRONG_TYPE =
      "the key holds a collection, which only the Redis API can change";

  /** The refusal to give a head as the value of its key. */
  public static final String NO_VALUE =
      "the key holds a collection, which only the Redis API can read";

  /** The refusal of an ordinary write to a {@link PageKey}. */
  public static final String RESERVED_KEY = "the key is reserved for the pages of collections";

  /** The refusal of a backup, an archiver or a mirror that would take collections for strings. */
  public static final String OLD_COPIER =
      "the cluster has collections, which only release 0.6.0 or later can copy; upgrade this command";

  /** The byte after the id in the head of a string that is too large for one row. */
  public static final byte STRING_KIND = 6;

  private CollectionRows() {}

  /** The value of a head. */
  public static ByteString head(long id, ByteString rest) {
    return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(id).flip()).concat(rest);
  }

  /** The id of the pages of a head with this value; 0 if it has none. */
  public static long idOf(ByteString head) {
    return head.size() < Long.BYTES
        ? 0
        : head.substring(0, Long.BYTES).asReadOnlyByteBuffer().getLong();
  }

  /** Whether a head with this value stands for a large string. */
  public static boolean isString(ByteString head) {
    return head.size() > Long.BYTES && head.byteAt(Long.BYTES) == STRING_KIND;
  }

  /** What follows the id in the value of a head. */
  public static ByteString rest(ByteString head) {
    return head.substring(Math.min(head.size(), Long.BYTES));
  }
}
