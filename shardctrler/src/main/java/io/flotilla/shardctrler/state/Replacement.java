package io.flotilla.shardctrler.state;

import io.flotilla.raft.ReplicaNumber;

/**
 * The replacement of one replica by a new one, on another node or on a new disk of the same node.
 * Immutable.
 *
 * @param id unique among replacements and moves
 * @param gid the group
 * @param leaving number of the old replica; 0 if the group grows
 * @param coming number of the new replica. If the group shrinks, its node is 0, and its admission
 *     only orders the change among the others.
 * @param isGivenUp whether it is being rolled back or, once ended, was rolled back
 * @param reason why it was aborted; empty otherwise
 */
public record Replacement(
    long id, int gid, int leaving, int coming, boolean isGivenUp, String reason) {
  /** The reason of a copy that an operator's later order has made needless. From level 7 on. */
  static final String WITHDRAWN = "withdrawn";

  /** The node of the old replica. */
  public int from() {
    return ReplicaNumber.node(leaving);
  }

  /** The node of the new replica. */
  public int to() {
    return ReplicaNumber.node(coming);
  }

  /** Whether no replica takes the place of the old one. */
  public boolean isRemoval() {
    return to() == 0;
  }

  /** Whether its abort counts against the node of the new replica. */
  public boolean hasFailed() {
    return isGivenUp && !reason.equals(WITHDRAWN);
  }

  /** Whether it restores a replica from a lost disk. Such a replacement cannot be cancelled. */
  public boolean isOfLostDisk() {
    return from() == to();
  }

  /** The node that will no longer hold a replica of the group; 0 for none. */
  public int freedNode() {
    if (isOfLostDisk()) {
      return 0;
    }
    return isGivenUp ? to() : from();
  }

  Replacement givenUp(String why) {
    return new Replacement(id, gid, leaving, coming, true, why);
  }

  /** Clears the abort: the group may have promoted the new replica before the abort arrived. */
  Replacement done() {
    return new Replacement(id, gid, leaving, coming, false, "");
  }
}
