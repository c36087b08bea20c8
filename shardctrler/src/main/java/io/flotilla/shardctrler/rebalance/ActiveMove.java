package io.flotilla.shardctrler.rebalance;

/**
 * A move under way, as far as planning needs it.
 *
 * @param from gid, 0 for a first ownership
 */
public record ActiveMove(int shard, int from, int to, Awaited awaited) {
  /** What a stalled move is waiting for. */
  public enum Awaited {
    /** The move is not stalled. */
    NOTHING,
    /** The source does not answer. */
    SOURCE,
    /** The target does not answer. */
    TARGET,
    /** Both may respond, but there has been no progress for a long time. */
    PROGRESS
  }
}
