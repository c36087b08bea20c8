package io.flotilla.shardkv.rules.command;

import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeySlot;

/**
 * Limits that are part of the replicated state machine. Every replica must apply the same ones, so
 * they are constants of the command format and not configurable. See also {@link KeyLimits}.
 */
public final class Limits {

  /** Operations of one session and shard whose answers may be outstanding. */
  public static final int OUTSTANDING_MAX = 4096;

  /**
   * Above this size, the row of a session takes only the answer that the others wait behind. Only
   * the reports of transactions can make a row so large.
   */
  public static final int SESSION_ROW_BYTES_MAX = 256 << 10;

  /** Session rows per group. Beyond this, new sessions get BUSY. */
  public static final long SESSION_ROWS_MAX = 1_000_000;

  /** Shards a cluster can have. */
  public static final int SHARDS_MAX = KeySlot.SLOTS;

  /** Session rows that one command removes; the next expiry goes on from there. */
  public static final int SWEEP_ROWS_MAX = 65_536;

  /** The largest budget of one reap. */
  public static final int REAP_ROWS_MAX = 8_192;

  /** This many bytes of the values that a reap removes count as one more row. */
  public static final int REAP_BYTES_PER_ROW = 8 << 10;

  /** Each shard and each lease of a reap needs a cursor, which counts as so many rows. */
  public static final int REAP_CURSOR_ROWS = 4;

  /** The keys that one step of a range delete can look at. */
  public static final int RANGE_ROWS_MAX = KeyLimits.ATOMIC_DELETE_KEYS_MAX;

  /** Bytes of one page of a scan; a single row may be larger. */
  public static final int SCAN_BYTES_MAX = 1 << 20;

  /** Bytes of the locks in one shard. A move sends them while the shard is frozen. */
  public static final int LOCK_BYTES_MAX = 4 << 20;

  /** Bytes of a lock with all its portions. Only one in a shard may exceed the limit above. */
  public static final int PORTIONED_LOCK_BYTES_MAX = 12 << 20;

  /** The highest number of a portion. The key of its row has two bytes for it. */
  public static final int PORTION_MAX = Short.MAX_VALUE;

  /** Bytes of one row of a lock. The store and the pieces of a move take no more. */
  public static final int LOCK_ROW_BYTES_MAX = KeyLimits.VALUE_BYTES_MAX + (64 << 10);

  /** What a small lock counts for, so that a shard has at most 1,024. */
  public static final int LOCK_BYTES_MIN = LOCK_BYTES_MAX / 1024;

  /** Decisions of one group that not all participants have applied. */
  public static final int DECISIONS_MAX = 4096;

  /** Length of a session row's key: the session id, big-endian, so that blocks stay together. */
  public static final int SESSION_KEY_BYTES = Long.BYTES;

  /** The length of the key of a lock or a decision: a tag and the transaction's id. */
  public static final int TRANSACTION_KEY_BYTES = 1 + Integer.BYTES + 2 * Long.BYTES;

  private Limits() {}

  /** Whether a row of the session table can have a key of this length. */
  public static boolean isSessionKeyLength(int bytes) {
    return bytes == SESSION_KEY_BYTES || bytes == TRANSACTION_KEY_BYTES;
  }

  /** Whether any cluster can have a shard of this number. */
  public static boolean isShard(int shard) {
    return shard >= 0 && shard < SHARDS_MAX;
  }
}
