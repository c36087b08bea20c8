package io.flotilla.shardctrler.rebuild;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.internal.v1.ReplicaReport;
import io.flotilla.raft.Membership;
import io.flotilla.raft.ReplicaNumber;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** One data group as the nodes that answered describe it. Pure. */
final class GroupView {
  /** How far the reports can be trusted. */
  enum Health {
    /** A confirmed leader has reported: the state is exact. */
    LED,
    /** The group may still commit something, but no leader has reported. */
    ELECTING,
    /** The group has no majority: the state may be out of date. */
    LOST
  }

  private final GroupMembers mapped;
  private final Optional<ReplicaReport> best;
  private final Health health;
  private final boolean hasMostNodes;

  GroupView(GroupMembers mapped, List<Inventory.NodeReport> nodes) {
    this.mapped = mapped;
    List<ReplicaReport> replicas =
        nodes.stream()
            .flatMap(node -> node.replicas().stream())
            .filter(replica ->
                replica.getGid() == mapped.gid()
                    && replica.getIncarnation() == mapped.incarnation())
            .toList();
    Optional<ReplicaReport> leader =
        furthest(replicas.stream().filter(ReplicaReport::getConfirmed).toList());
    this.best = leader.or(() -> furthest(replicas));
    this.hasMostNodes =
        2 * nodes.stream().filter(node -> mapped.replicaOn(node.address()).isPresent()).count()
            > mapped.replicas().size();
    if (leader.isPresent()) {
      this.health = Health.LED;
    } else {
      this.health = mayCommit(replicas, nodes) ? Health.ELECTING : Health.LOST;
    }
  }

  /** The replica that has applied the most. */
  static Optional<ReplicaReport> furthest(List<ReplicaReport> replicas) {
    return replicas.stream().max(Comparator.comparingLong(ReplicaReport::getApplied));
  }

  /** Whether {@code present} are a quorum of the membership that {@code replica} knows. */
  static boolean isQuorum(List<Integer> present, ReplicaReport replica) {
    return new Membership(replica.getVotersList(), replica.getOutgoingList(), List.of())
        .hasQuorum(present::contains);
  }

  /**
   * A node's own map says which replicas it has: a node that just started is still opening them.
   */
  private boolean mayCommit(List<ReplicaReport> replicas, List<Inventory.NodeReport> nodes) {
    List<Integer> intact = new ArrayList<>();
    for (Inventory.NodeReport node : nodes) {
      node.map()
          .map(map -> map.groups().get(mapped.gid()))
          .filter(group -> group.incarnation() == mapped.incarnation())
          .ifPresent(group -> group.replicaOn(node.address()).ifPresent(intact::add));
    }
    intact.removeAll(
        replicas.stream()
            .filter(ReplicaReport::getDamaged)
            .map(ReplicaReport::getReplica)
            .toList());
    return replicas.stream().anyMatch(replica -> replica.getLeader() != 0)
        || best.map(replica -> isQuorum(intact, replica))
            .orElseGet(() -> Membership.of(mapped.replicas()).hasQuorum(intact::contains));
  }

  int gid() {
    return mapped.gid();
  }

  long incarnation() {
    return mapped.incarnation();
  }

  Health health() {
    return health;
  }

  /** A new group whose nodes have not heard of it yet has no majority either, but owns nothing. */
  boolean mayOwnUnreportedShards() {
    return health == Health.LOST
        && (!hasMostNodes || report().getApplied() > 0 || report().getDamaged());
  }

  /** The report of the leader, else of the furthest replica, else an empty one. */
  ReplicaReport report() {
    return best.orElse(ReplicaReport.getDefaultInstance());
  }

  /**
   * The members in the rebuilt map. An unfinished replacement ends with the group's current voters.
   */
  GroupMembers members(List<NodeAddress> known) {
    if (health != Health.LED) {
      return mapped;
    }
    List<Integer> voters = report().getVotersList();
    return mapped.with(voters.stream().map(voter -> addressOf(voter, known)).toList(), voters);
  }

  /** A voter that the newest map does not name is on no disk that answered. */
  private NodeAddress addressOf(int voter, List<NodeAddress> known) {
    int at = mapped.replicas().indexOf(voter);
    if (at >= 0) {
      return mapped.nodes().get(at);
    }
    int node = ReplicaNumber.node(voter);
    return known.stream()
        .filter(each -> each.node() == node)
        .findFirst()
        .map(each -> new NodeAddress(node, 0, each.client(), ""))
        .orElseThrow(() ->
            RebuildFailure.unavailable("node " + node + " of group " + gid() + " is unknown"));
  }

  /** Covers every replica number and membership decision that the lost controller can have used. */
  int admissions() {
    int mappedMax = mapped.replicas().stream().mapToInt(ReplicaNumber::admission).max().orElse(0);
    return Math.max(mappedMax, report().getDecision() / 2) + 1;
  }
}
