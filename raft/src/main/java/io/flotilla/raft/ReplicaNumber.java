package io.flotilla.raft;

import io.flotilla.base.check.Check;
import java.util.List;

/**
 * Identifies one replica of a group and is never reused. An initial voter's number is its node id;
 * a later replica's number also contains its admission number.
 *
 * <p>So a node that was removed, or lost its disk, returns as a different replica. Peers that
 * missed the removal cannot mistake it for the old replica, and it need not remember the old votes
 * and acknowledgements.
 */
public final class ReplicaNumber {
  private static final int NODE_BITS = 16;

  /** The highest id a node can have. */
  public static final int NODE_MAX = (1 << NODE_BITS) - 1;

  /** Maximum admissions to one incarnation of a group. */
  public static final int ADMISSIONS_MAX = Integer.MAX_VALUE >> NODE_BITS;

  private ReplicaNumber() {}

  /** The number of the replica on {@code node}; {@code admission} is 0 for initial voters. */
  public static int of(int node, int admission) {
    Check.that(node >= 1 && node <= NODE_MAX, "node id %d", node);
    Check.that(admission >= 0 && admission <= ADMISSIONS_MAX, "admission %d", admission);
    return (admission << NODE_BITS) | node;
  }

  /** A number without a node, for a change of the members that admits no replica. */
  public static int vacant(int admission) {
    return admission << NODE_BITS;
  }

  /** The node of a replica; 0 for the number 0, which means no replica. */
  public static int node(int replica) {
    return replica & NODE_MAX;
  }

  /** The nodes of these replicas, in their order. */
  public static List<Integer> nodes(List<Integer> replicas) {
    return replicas.stream().map(ReplicaNumber::node).toList();
  }

  /** The admission number of a replica. */
  public static int admission(int replica) {
    return replica >>> NODE_BITS;
  }
}
