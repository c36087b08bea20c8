package io.flotilla.deploy.health;

import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.internal.v1.ReplicaStatus;
import io.flotilla.internal.v1.Topology;
import io.flotilla.raft.Membership;
import io.flotilla.raft.ReplicaNumber;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Judges one group by the reports of its replicas. Pure.
 *
 * <p>A leader's own claim is not enough: a quiescent leader does not notice that its followers are
 * gone. So the voters that work, and that the leader reaches, are counted.
 */
public final class GroupHealth {
  private final Topology.Group group;
  private final Map<Integer, ReplicaStatus> replicas;
  private final Map<Integer, NodeHealth> nodes;

  private final ReplicaStatus newest;

  /**
   * @param replicas the reports about this group, by node
   */
  GroupHealth(
      Topology.Group group, Map<Integer, ReplicaStatus> replicas, Map<Integer, NodeHealth> nodes) {
    this.group = group;
    this.replicas = replicas;
    this.nodes = nodes;

    this.newest =
        replicas.values().stream()
            .max(
                Comparator.comparing((ReplicaStatus each) -> isLeading(each.getLeaderNode()))
                    .thenComparingLong(ReplicaStatus::getTerm)
                    .thenComparing(ReplicaStatus::getLeader)
                    .thenComparingLong(ReplicaStatus::getCommitIndex))
            .orElse(ReplicaStatus.getDefaultInstance());
  }

  public int gid() {
    return group.getGid();
  }

  int shards() {
    return group.getShards();
  }

  boolean hasLeader() {
    return isLeading(newest.getLeaderNode());
  }

  boolean hasMajority() {
    return members().hasQuorum(this::works);
  }

  public boolean isAvailable() {
    return hasLeader() && hasMajority();
  }

  /** A new group elects a leader before it owns shards, and that is no outage. */
  boolean causesOutage() {
    return !hasMajority() || (!hasLeader() && (gid() == 0 || shards() > 0));
  }

  /** The nodes whose voters do not work. */
  public List<Integer> missing() {
    return nodesOf(voter -> !works(voter));
  }

  /** The nodes whose replicas vote. */
  public List<Integer> voters() {
    return nodesOf(voter -> true);
  }

  /** Whether the voters on these nodes would be a majority, if all of them worked. */
  public boolean hasMajorityOn(Predicate<Integer> nodes) {
    return members().hasQuorum(voter -> nodes.test(ReplicaNumber.node(voter)));
  }

  long commit() {
    return newest.getCommitIndex();
  }

  /**
   * Whether one of the {@code stopping} nodes votes, and no other voter could lead a majority
   * without them at once.
   *
   * @param commit the index that a voter must hold to count
   */
  boolean needs(Set<Integer> stopping, long commit) {
    Predicate<Integer> stays =
        voter -> !stopping.contains(ReplicaNumber.node(voter)) && isFit(voter, commit);
    Membership members = members();
    return nodesOf(voter -> true).stream().anyMatch(stopping::contains)
        && members.electorate().stream()
            .filter(stays)
            .noneMatch(
                next -> members.hasQuorum(each -> stays.test(each) && areLinked(next, each)));
  }

  /** The nodes whose voters do not work, are not ready, or lack the entry at {@code commit}. */
  List<Integer> unfit(long commit) {
    return nodesOf(voter -> !isFit(voter, commit));
  }

  public List<Integer> diverged() {
    return replicas.values().stream()
        .flatMap(each -> each.getDivergedList().stream())
        .distinct()
        .sorted()
        .toList();
  }

  private Membership members() {
    List<Integer> voters =
        newest.getVotersCount() > 0 ? newest.getVotersList() : group.getReplicasList();
    return new Membership(voters, newest.getOutgoingList(), List.of());
  }

  private List<Integer> nodesOf(Predicate<Integer> voters) {
    return members().electorate().stream()
        .filter(voters)
        .map(ReplicaNumber::node)
        .distinct()
        .sorted()
        .toList();
  }

  private boolean isFit(int voter, long commit) {
    int node = ReplicaNumber.node(voter);
    ReplicaStatus replica = replicas.get(node);
    return replica != null
        && works(voter)
        && reportOf(node).getNotReady().isEmpty()
        && replica.getLastIndex() >= commit;
  }

  private boolean areLinked(int voter, int other) {
    int from = ReplicaNumber.node(voter);
    int to = ReplicaNumber.node(other);
    return !reportOf(from).getLinksDownList().contains(to)
        && !reportOf(to).getLinksDownList().contains(from);
  }

  private boolean isLeading(int node) {
    ReplicaStatus replica = replicas.get(node);
    return replica != null && replica.getLeader();
  }

  private boolean works(int voter) {
    int node = ReplicaNumber.node(voter);
    if (reportOf(newest.getLeaderNode()).getLinksDownList().contains(node)
        || reportOf(node).getDiskFull()) {
      return false;
    }
    ReplicaStatus replica = replicas.get(node);
    return replica != null
        && replica.getReplica() == voter
        && !replica.getDamaged()
        && replica.getStalled().isEmpty();
  }

  private NodeHealth reportOf(int node) {
    return nodes.getOrDefault(node, NodeHealth.getDefaultInstance());
  }
}
