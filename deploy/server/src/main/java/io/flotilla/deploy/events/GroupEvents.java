package io.flotilla.deploy.events;

import io.flotilla.base.Meter;
import io.flotilla.deploy.events.Event.Kind;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.Membership;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.raft.host.HostObserver;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Logs the elections, leadership transfers and membership changes of a node's replicas. Owned by
 * the loop.
 */
public final class GroupEvents implements HostObserver {
  private final int node;
  private final EventLog log;
  private final Meter meter;
  private final Map<GroupId, Seen> groups = new TreeMap<>();

  /**
   * @param ledTerm the last term whose leader was logged
   */
  private record Seen(GroupStatus status, long ledTerm) {}

  public GroupEvents(int node, EventLog log, Meter meter) {
    this.node = node;
    this.log = log;
    this.meter = meter;
  }

  @Override
  public void statusChanged(GroupId group, GroupStatus status) {
    Seen before = groups.getOrDefault(group, new Seen(status, 0));
    String name = GroupId.nameOf(group.gid());
    boolean hasNewLeader = status.leader() != 0 && status.term() > before.ledTerm();
    groups.put(group, new Seen(status, hasNewLeader ? status.term() : before.ledTerm()));
    if (hasNewLeader) {
      log.info(Kind.ELECTION, "node %d leads %s in term %d", status.leader(), name, status.term());
      meter.count("flotilla_raft_elections_won_total", status.isLeader() ? 1 : 0);
    } else if (before.status().isLeader()
        && !status.isLeader()
        && status.term() == before.status().term()) {
      log.warn(
          Kind.ELECTION,
          "node %d steps down as leader of %s in term %d",
          node,
          name,
          status.term());
    }
    Membership members = status.membership();
    // Followers also pass through old memberships when they catch up.
    if (status.isLeader() && !members.isJoint() && !members.equals(before.status().membership())) {
      log.info(
          Kind.MEMBERS,
          "%s has voters on nodes %s%s",
          name,
          nodes(members.voters()),
          members.learners().isEmpty() ? "" : " and learners on " + nodes(members.learners()));
    }
  }

  @Override
  public void transferStarted(GroupId group, int target) {
    log.info(
        Kind.TRANSFER,
        "node %d transfers the leadership of %s to node %d",
        node,
        GroupId.nameOf(group.gid()),
        target);
  }

  @Override
  public void stalled(GroupId group, String state) {
    log.warn(Kind.QUORUM, "%s makes no progress: %s", GroupId.nameOf(group.gid()), state);
  }

  /** Forgets the replicas that are no longer open. */
  public void retain(Set<GroupId> open) {
    groups.keySet().retainAll(open);
  }

  private static List<Integer> nodes(List<Integer> replicas) {
    return replicas.stream().map(ReplicaNumber::node).sorted().toList();
  }
}
