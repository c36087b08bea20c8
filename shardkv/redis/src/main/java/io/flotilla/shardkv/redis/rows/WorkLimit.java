package io.flotilla.shardkv.redis.rows;

/**
 * How much one command, EXEC or script may do. A unit of work takes a few nanoseconds, and a byte
 * of a page or a reply counts as one.
 *
 * @param most the limit in the slow lane, beyond which the command is refused
 */
public record WorkLimit(long most) {
  /** Only simulations choose a smaller one, so that small commands meet the refusals. */
  public static final WorkLimit USUAL = new WorkLimit(32 << 20);

  /** The work after which no further command joins a commit. */
  long shared() {
    return most / 32;
  }

  /** The loop also runs the node's groups, so more work than this needs the slow lane. */
  long onLoop() {
    return 2 * shared();
  }

  /** The largest collection for RENAME and COPY, which read all its pages and write them again. */
  long copiedBytes() {
    return most / 2;
  }
}
