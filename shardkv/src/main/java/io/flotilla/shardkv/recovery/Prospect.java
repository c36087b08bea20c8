package io.flotilla.shardkv.recovery;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.client.ReplicaState;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.Membership;
import io.flotilla.raft.ReplicaNumber;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Assesses a group from its reachable replicas. The voters come from the most advanced log, because
 * the map also lists replicas that are still being filled. Pure.
 */
public final class Prospect {
  private static final Comparator<ReplicaState> ADVANCED =
      Comparator.comparingLong(ReplicaState::lastTerm).thenComparingLong(ReplicaState::lastIndex);

  private final GroupMembers group;

  /** By node, without empty replicas. */
  private final TreeMap<Integer, ReplicaState> reachable = new TreeMap<>();

  /**
   * @param byNode the replica states of the nodes that responded
   */
  Prospect(GroupMembers group, Map<Integer, List<ReplicaState>> byNode) {
    this.group = group;
    for (NodeAddress member : group.nodes()) {
      byNode.getOrDefault(member.node(), List.of()).stream()
          .filter(replica -> replica.gid() == group.gid())
          .filter(replica -> replica.incarnation() == group.incarnation())
          .filter(replica -> !replica.voters().isEmpty())
          .forEach(replica -> reachable.put(member.node(), replica));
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
        .max(Map.Entry.comparingByValue(ADVANCED))
        .map(Map.Entry::getKey);
  }

  /** A one-line summary for the operator. */
  public String text() {
    if (reachable.isEmpty()) {
      return "no replica can be reached: start nodes "
          + group.nodeIds()
          + ", or give it up with --nothing-left and restore a backup";
    }
    if (hasMajority()) {
      return isLed()
          ? "serves; nothing to recover"
          : "has a majority and no leader yet; it elects one by itself";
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
    List<Integer> damaged =
        missing.stream()
            .filter(node -> on(node).filter(ReplicaState::isDamaged).isPresent())
            .toList();
    List<Integer> absent = missing.stream().filter(node -> !damaged.contains(node)).toList();
    return "NO MAJORITY: "
        + (absent.isEmpty() ? "" : "start nodes " + absent + " again if that is possible at all. ")
        + (damaged.isEmpty() ? "" : "The replicas on nodes " + damaged + " are damaged. ")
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
    return on(best().orElseThrow()).orElseThrow();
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
