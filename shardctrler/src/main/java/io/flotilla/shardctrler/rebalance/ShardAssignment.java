package io.flotilla.shardctrler.rebalance;

/**
 * Where one shard is assigned, and how firmly.
 *
 * @param gid the group, 0 for none
 * @param hold what taking it away would cost
 */
public record ShardAssignment(int gid, Hold hold) {
  /** What taking a shard away from its group would cost; the cheapest go first. */
  public enum Hold {
    /** Assigned, but its rows are elsewhere: nothing is lost. */
    LOOSE,
    /** Its rows are there: one move. */
    HOME,
    /** Its rows are moving there: a second move right after the first. */
    MOVING,
    /** Pinned by an operator: it moves only if its group leaves. */
    PINNED
  }
}
