package io.flotilla.base.shard;

/**
 * The limits that clients, tools and servers all check. Replicas also apply the key and value
 * limits to log entries, so changing those needs a new feature level.
 */
public final class KeyLimits {
  /** Longest key, in bytes; the shortest has one. */
  public static final int KEY_BYTES_MAX = 4 << 10;

  /** Longest value, in bytes, whether written at once or grown by appends. */
  public static final int VALUE_BYTES_MAX = 1 << 20;

  /** The most rows in one page of a scan. */
  public static final int SCAN_ROWS_MAX = 10_000;

  /** The most keys within one tag that a range delete removes in one step. */
  public static final int ATOMIC_DELETE_KEYS_MAX = 1_000;

  private KeyLimits() {}
}
