package io.flotilla.raft.host;

import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupStatus;

/** Observes all replicas of a node, for monitoring. Called on the loop; must not call the host. */
public interface HostObserver {
  /** Ignores everything. */
  HostObserver NONE = new HostObserver() {};

  /** The role, term, leader or membership of an open replica has changed. */
  default void statusChanged(GroupId group, GroupStatus status) {}

  /** The leader on this node has begun to transfer its leadership to {@code node}. */
  default void transferStarted(GroupId group, int node) {}

  /** The leader on this node has applied none of its entries for seconds, and is in this state. */
  default void stalled(GroupId group, String state) {}
}
