package io.flotilla.raft.host;

import io.flotilla.raft.GroupId;
import io.flotilla.raft.Membership;
import java.util.List;

/**
 * Describes a replica for the case that the disk has no data of its group.
 *
 * @param id the group
 * @param admission this node's admission number, see {@link io.flotilla.raft.ReplicaNumber}
 * @param initial the first membership; {@link Membership#NONE} for a replica that joins later
 * @param home the preferred leader's node, 0 for none
 * @param others the other known replicas, asked for a leader if all local data is lost
 */
public record GroupSpec(
    GroupId id, int admission, Membership initial, int home, List<Integer> others) {
  public GroupSpec {
    others = List.copyOf(others);
  }

  /** An initial voter of a group without a preferred leader. */
  public GroupSpec(GroupId id, Membership initial) {
    this(id, 0, initial, 0, List.of());
  }
}
