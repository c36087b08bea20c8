package io.flotilla.shardkv.node;

import io.flotilla.shardkv.rules.command.OpId;

/**
 * The unused offsets of one block of session ids. Each user has its own range, so an id shows its
 * user. Until a user takes an offset, other callers may use the whole block.
 */
final class SessionOffsets {
  private static final int PER_USER = 1 << OpId.USER_SHIFT;
  private static final int ALL = 1 << OpId.OFFSET_BITS;

  private final int[] taken = new int[ALL / PER_USER];
  private boolean hasUsers;

  /** {@code user} is 0 for a caller that is not a user. */
  boolean hasNext(int user) {
    return (user == 0 && !hasUsers)
        ? taken[0] < ALL
        : (taken[user] < PER_USER && taken[0] <= PER_USER);
  }

  int next(int user) {
    hasUsers |= user != 0;
    return user * PER_USER + taken[user]++;
  }
}
