package io.flotilla.shardkv.redis.rows;

/**
 * The kinds of work, each of which has a limit of its own. With one limit for their sum, a command
 * that stays below both the stated number of elements and the stated bytes could still be refused.
 */
public enum Cost {
  /** Elements, changes and computation. */
  WORK(1),
  /** The bytes that are read out of collections and large strings. */
  BYTES_READ(1),
  /** The replies of the commands in an EXEC. */
  BYTES_RETURNED(1),
  /** Printing scores, and encoding a dump. Their data is limited by the kinds above. */
  FORMATTING(8);

  /** Its limit, as a multiple of {@link WorkLimit#most}. */
  final int multiple;

  Cost(int multiple) {
    this.multiple = multiple;
  }
}
