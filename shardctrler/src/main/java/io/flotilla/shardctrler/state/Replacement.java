package io.flotilla.shardctrler.state;

import io.flotilla.raft.ReplicaNumber;

/**
 * One replica of a group gives way to another, on another node or on an empty disk of the same.
 * Immutable.
 *
 * @param id never used again, neither here nor for a move
 * @param gid which group
 * @param leaving number of the replica that goes; 0 if the group grows
 * @param coming number of the replica that takes its place
 * @param isGivenUp whether the newcomer is to go again; over, whether it has
 * @param reason why it was given up; empty otherwise
 */
public record Replacement(
    long id, int gid, int leaving, int coming, boolean isGivenUp, String reason) {
  /** The node whose replica goes. */
  public int from() {
    return ReplicaNumber.node(leaving);
  }

  /** The node whose replica comes. */
  public int to() {
    return ReplicaNumber.node(coming);
  }

  /** Whether a node gets back what was on a disk that it has lost: then nothing can be undone. */
  public boolean isOfLostDisk() {
    return from() == to();
  }

  Replacement givenUp(String why) {
    return new Replacement(id, gid, leaving, coming, true, why);
  }

  /** The group may have taken the newcomer in before it heard that it was given up. */
  Replacement done() {
    return new Replacement(id, gid, leaving, coming, false, "");
  }
}
