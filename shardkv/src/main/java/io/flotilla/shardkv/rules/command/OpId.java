package io.flotilla.shardkv.rules.command;

/**
 * Identifies an operation within a shard. Retries carry the same id.
 *
 * @param session the client's session; 0 for a call without a session, which is never retried
 * @param seq the sequence number within this session and shard, from 1
 * @param firstIncomplete the lowest sequence number that the client has no final answer for
 */
public record OpId(long session, long seq, long firstIncomplete) {
  /** An operation outside any session. */
  public static final OpId NONE = new OpId(0, 0, 0);

  /** Low bits of a session id that number the sessions of a block. */
  public static final int OFFSET_BITS = 20;

  /** The bits of the offset above these hold the number of the user that opened the session. */
  public static final int USER_SHIFT = 10;

  /** The number of the user that may use {@code session}. */
  public static int userOf(long session) {
    return (int) (session & ((1 << OFFSET_BITS) - 1)) >>> USER_SHIFT;
  }

  /** Whether it belongs to a session. */
  public boolean hasSession() {
    return session != 0;
  }

  /** The block its session was issued from, which is the time of issue. */
  public long block() {
    return session >>> OFFSET_BITS;
  }

  public boolean isWellFormed() {
    return session == 0 || (seq >= 1 && firstIncomplete >= 0);
  }
}
