package io.flotilla.shardkv.redis.rows;

import com.google.common.primitives.Longs;

/**
 * How much one command, EXEC or script may do. A unit of work takes a few nanoseconds, and a byte
 * that is handed out counts as one.
 *
 * @param most the work of one {@link Cost} in the slow lane, beyond which the command is refused
 * @param pageBytes the most pages that it may hold in memory
 * @param heldBytes the most that it may hold in all: values, pages, writes and replies
 * @param copiedBytes the most that RENAME and COPY may write again
 * @param large with more work or bytes of pages than this, the command is <i>large</i>
 */
public record WorkLimit(long most, long pageBytes, long heldBytes, long copiedBytes, long large) {
  /**
   * A port fits it to its heap. Only simulations choose less work, so that small commands meet it.
   */
  public static final WorkLimit USUAL =
      new WorkLimit(32 << 20, 32 << 20, 256 << 20, 512 << 20, 4 << 20);

  /** Rewriting more would keep the other writers of the key waiting for too long. */
  private static final long PAGE_BYTES_MAX = 128 << 20;

  /** A limit under which no command is large. */
  public WorkLimit(long most) {
    this(most, most, USUAL.heldBytes, most / 2, Long.MAX_VALUE);
  }

  /**
   * The limit for a port, which closes a connection that holds half of its budget for long, and has
   * no room beyond three quarters. A command that can never find room must not be told to try
   * again.
   */
  public static WorkLimit within(long budgetBytes) {
    long pageBytes = Longs.constrainToRange(budgetBytes / 5 * 2, USUAL.pageBytes, PAGE_BYTES_MAX);
    long heldBytes = Math.min(budgetBytes / 3 * 2, USUAL.heldBytes);
    return new WorkLimit(USUAL.most, pageBytes, heldBytes, USUAL.copiedBytes, USUAL.large);
  }

  /** For simulations with tiny pages, whose small commands then take the ways of large ones. */
  public WorkLimit largeAbove(long units) {
    return new WorkLimit(most, pageBytes, heldBytes, copiedBytes, units);
  }

  /** The work after which no further command joins a commit. */
  long shared() {
    return most / 32;
  }

  /** The loop also runs the node's groups, so more work than this needs the slow lane. */
  long onLoop() {
    return 2 * shared();
  }

  /** If a collection has more new pages than this, they are staged. */
  long unstagedBytes() {
    return large / 4;
  }

  /** RENAME and COPY read a collection of up to this size at once, and a larger one in batches. */
  long copiedAtOnceBytes() {
    return large / 8;
  }

  /** The pages in one staged transaction. A larger page is a batch of its own. */
  public long batchBytes() {
    return Math.min(large, USUAL.large) / 16;
  }
}
