package io.flotilla.base.shard;

import com.google.protobuf.ByteString;

/**
 * The limits that clients, tools and servers all check. Replicas also apply the key and value
 * limits to log entries, so changing those needs a new feature level.
 */
public final class KeyLimits {
  /** Longest key, in bytes; the shortest has one. */
  public static final int KEY_BYTES_MAX = 4 << 10;

  /** Longest key of a row: that of a page whose collection has the longest key. */
  public static final int STORED_KEY_BYTES_MAX = KEY_BYTES_MAX + PageKey.EXTRA_BYTES;

  /** Longest value, in bytes, whether written at once or grown by appends. */
  public static final int VALUE_BYTES_MAX = 1 << 20;

  /** The most rows in one page of a scan. */
  public static final int SCAN_ROWS_MAX = 10_000;

  /** The most keys within one tag that a range delete removes in one step. */
  public static final int ATOMIC_DELETE_KEYS_MAX = 1_000;

  private KeyLimits() {}

  /** Whether {@code key} is neither empty nor too long. */
  public static boolean isKey(ByteString key) {
    return !key.isEmpty() && !exceeds(key, 0);
  }

  /** Whether a prefix or bound is more than {@code spareBytes} longer than such a key may be. */
  public static boolean exceeds(ByteString bound, int spareBytes) {
    return bound.size() > (PageKey.is(bound) ? STORED_KEY_BYTES_MAX : KEY_BYTES_MAX) + spareBytes;
  }
}
