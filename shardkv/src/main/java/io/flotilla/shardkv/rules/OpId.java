package io.flotilla.shardkv.rules;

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

  /** Whether it belongs to a session. */
  public boolean hasSession() {
    return session != 0;
  }

  /** The block its session was issued from, which is the time of issue. */
  public long block() {
    return session >>> OFFSET_BITS;
  }

  boolean isWellFormed() {
    return session == 0 || (seq >= 1 && firstIncomplete >= 0);
  }
}
