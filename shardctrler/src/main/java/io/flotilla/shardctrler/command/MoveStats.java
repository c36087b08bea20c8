package io.flotilla.shardctrler.command;

/**
 * The cost of a move, as reported by its groups.
 *
 * @param bytes bytes copied
 * @param rows rows copied
 * @param rounds catch-up rounds
 * @param pauseNanos time from freeze to activation
 */
public record MoveStats(long bytes, long rows, int rounds, long pauseNanos) {
  /** Nothing known. */
  public static final MoveStats NONE = new MoveStats(0, 0, 0, 0);

  /** Both sides report partial counts of the same things, so the larger value wins. */
  public MoveStats merge(MoveStats other) {
    return new MoveStats(
        Math.max(bytes, other.bytes),
        Math.max(rows, other.rows),
        Math.max(rounds, other.rounds),
        Math.max(pauseNanos, other.pauseNanos));
  }
}
