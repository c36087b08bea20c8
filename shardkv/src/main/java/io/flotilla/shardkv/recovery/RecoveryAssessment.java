package io.flotilla.shardkv.recovery;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.client.admin.ReplicaState;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.Membership;
import io.flotilla.raft.ReplicaNumber;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Assesses a group from its reachable replicas. The voters come from the most advanced log, because
 * the map also lists replicas that are still being filled. Pure.
 */
public final class RecoveryAssessment {
  private static final Comparator<ReplicaState> ADVANCED =
      Comparator.comparingLong(ReplicaState::lastTerm).thenComparingLong(ReplicaState::lastIndex);

  private final GroupMembers group;

  /** The nodes that have answered, with or without a replica. */
  private final TreeSet<Integer> running;

  /** By node, without empty replicas. */
  private final TreeMap<Integer, ReplicaState> reachable = new TreeMap<>();

  /** The nodes whose replicas are damaged. What they have set aside may still be readable. */
  private final TreeSet<Integer> damaged = new TreeSet<>();

  /** The nodes that run, but cannot open their replicas. */
  private final TreeSet<Integer> closed = new TreeSet<>();

  /**
   * @param byNode the replica states of the nodes that responded
   */
  RecoveryAssessment(GroupMembers group, Map<Integer, List<ReplicaState>> byNode) {
    this.group = group;
    this.running = new TreeSet<>(byNode.keySet());
    for (NodeAddress member : group.nodes()) {
      byNode.getOrDefault(member.node(), List.of()).stream()
          .filter(replica -> replica.gid() == group.gid())
          .filter(replica -> replica.incarnation() == group.incarnation())
          .forEach(replica -> add(member.node(), replica));
    }
  }

  private void add(int node, ReplicaState replica) {
    if (replica.replica() == 0) {
      closed.add(node);
    }
    if (replica.isDamaged()) {
      damaged.add(node);
    }
    if (!replica.voters().isEmpty()) {
      reachable.put(node, replica);
    }
  }

  /** The group as the map has it. */
  public GroupMembers group() {
    return group;
  }

  int gid() {
    return group.gid();
  }

  /** The end of the most advanced log that was reached. */
  LogPosition last() {
    return reachable.isEmpty()
        ? LogPosition.ZERO
        : new LogPosition(newest().lastTerm(), newest().lastIndex());
  }

  /** Whether a node has answered. One with an empty disk does, and has no replica. */
  public boolean isRunning(int node) {
    return running.contains(node);
  }

  /** Its replica on a node, if that was reached. */
  public Optional<ReplicaState> on(int node) {
    return Optional.ofNullable(reachable.get(node));
  }

  /** Whether the reachable replicas can commit. */
  public boolean hasMajority() {
    return isQuorum(this::counts);
  }

  /** The node with the most advanced log, which most likely has all acknowledged writes. */
  Optional<Integer> best() {
    return reachable.entrySet().stream()
        .filter(replica -> replica.getValue().lastIndex() > 0)
        .max(Map.Entry.comparingByValue(ADVANCED))
        .map(Map.Entry::getKey);
  }

  /** The nodes that a recovery reads: the {@link #best}, and those with damaged replicas. */
  List<Integer> sources() {
    return Stream.concat(best().stream(), damaged.stream()).distinct().toList();
  }

  /** The nodes with damaged replicas, whose states say nothing about how much they hold. */
  List<Integer> damagedNodes() {
    return List.copyOf(damaged);
  }

  /** Whether a running node cannot open its replica, whose files may hold all writes. */
  boolean hasClosedReplica() {
    return !closed.isEmpty();
  }

  /** A one-line summary for the operator. */
  public String text() {
    if (hasMajority()) {
      return isLed()
          ? "serves; nothing to recover"
          : "has a majority and no leader yet; it elects one by itself";
    }
    if (hasClosedReplica()) {
      return "NO MAJORITY: nodes "
          + closed
          + " run, but cannot open their replicas. Their logs give the cause, and nothing is"
          + " lost once it is gone. To go on without such a replica, stop its node";
    }
    if (best().isEmpty() && !damaged.isEmpty()) {
      return "NO MAJORITY: the replicas on nodes "
          + damaged
          + " are damaged, and no other can be reached. If files were moved, put them back; if"
          + " the cause may have passed, restart these nodes, which then verify their files"
          + " again. A recovery saves what can still be read, and lists the rest";
    }
    if (best().isEmpty()) {
      return "no replica can be reached: start nodes "
          + group.nodeIds()
          + ", or give it up with --nothing-left and restore a backup";
    }
    List<Integer> missing =
        Stream.concat(newest().voters().stream(), newest().outgoing().stream())
            .filter(voter -> !counts(voter))
            .map(ReplicaNumber::node)
            .distinct()
            .sorted()
            .toList();
    // A write is acknowledged once a majority has it; the missing ones may be that majority alone.
    boolean mayLose = isQuorum(voter -> !counts(voter));
    List<Integer> absent = missing.stream().filter(node -> !damaged.contains(node)).toList();
    return "NO MAJORITY: "
        + (absent.isEmpty() ? "" : "start nodes " + absent + " again if that is possible at all. ")
        + (damaged.isEmpty()
            ? ""
            : "The replicas on nodes "
                + damaged
                + " are damaged; if the cause may have passed, restart these nodes. ")
        + "The most advanced log is on node "
        + best().orElseThrow()
        + "; going on from it "
        + (mayLose
            ? "loses acknowledged writes that only "
                + missing
                + " hold, and splits the group if they"
                + " still run somewhere"
            : "loses no acknowledged write");
  }

  private ReplicaState newest() {
    return Collections.max(reachable.values(), ADVANCED);
  }

  private boolean isLed() {
    return reachable.values().stream().anyMatch(ReplicaState::isLeader);
  }

  /** Only a leader heals a damaged replica, and that replica cannot help to elect one. */
  private boolean counts(int voter) {
    return on(ReplicaNumber.node(voter))
        .filter(each -> each.replica() == voter && (!each.isDamaged() || isLed()))
        .isPresent();
  }

  /** Whether the matching voters can commit without the others. */
  private boolean isQuorum(IntPredicate voters) {
    return !reachable.isEmpty()
        && new Membership(newest().voters(), newest().outgoing(), List.of()).hasQuorum(voters);
  }
}
