package io.flotilla.shardctrler.rebalance;

import io.flotilla.base.check.Check;

/**
 * Limits on concurrent moves. A shard's first ownership copies no rows and is not counted.
 *
 * @param moves active moves in the cluster, excluding stalled ones
 * @param perGroup active moves out of or into one group
 * @param stalled moves that wait for an unresponsive group; they are counted separately, so that a
 *     dead group does not block other moves
 */
public record MoveLimits(int moves, int perGroup, int stalled) {
  /** One move a group: two at once finish sooner, but about double the clients' p99 latency. */
  public static final MoveLimits DEFAULT = new MoveLimits(8, 1, 64);

  public MoveLimits {
    Check.that(moves >= 1 && perGroup >= 1 && stalled >= 1, "move limits");
  }

  /** These limits for a cluster of so many nodes. A group takes no more moves in a large one. */
  public MoveLimits scaledTo(int nodes) {
    int factor = CopyLimits.factor(nodes);
    return new MoveLimits(moves * factor, perGroup, stalled * factor);
  }

  /** These limits where a round trip between nodes takes {@code distanceNanos}. */
  public MoveLimits over(long distanceNanos) {
    int overlap = CopyLimits.overlap(distanceNanos);
    return new MoveLimits(Math.max(moves, overlap), perGroup * overlap, stalled);
  }
}
