package io.flotilla.shardctrler.state;

import com.google.errorprone.annotations.FormatMethod;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.shardctrler.command.CtrlCommand.Drain;
import io.flotilla.shardctrler.command.CtrlCommand.GiveUp;
import io.flotilla.shardctrler.command.CtrlCommand.Replace;
import io.flotilla.shardctrler.command.CtrlCommand.Settle;
import io.flotilla.shardctrler.command.CtrlResult;
import io.flotilla.shardctrler.command.CtrlResult.Refused;
import io.flotilla.shardctrler.command.PlacementCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * Rules about which nodes hold the replicas of a group.
 *
 * <p>A replacement first adds the new replica to the map, and its node creates it empty. The group
 * then swaps the replicas by joint consensus. Only after the group confirms this does the old
 * replica leave the map, and its node deletes it. So after any crash the group still has all
 * members it counts on.
 */
final class ReplicaRules {
  private final ControllerState state;
  private final ShardRules shards;
  private final ReplicaTargets targets;

  ReplicaRules(ControllerState state, ShardRules shards) {
    this.state = state;
    this.shards = shards;
    this.targets = new ReplicaTargets(state);
  }

  CtrlResult replace(Replace replace) {
    Replacement live = state.replacements.live.get(replace.gid());
    if (live != null
        && !live.isGivenUp()
        && live.from() == replace.from()
        && live.to() == replace.to()) {
      return shards.changed();
    }
    Optional<String> fault = replaceFault(replace);
    if (fault.isPresent()) {
      return new Refused(fault.get());
    }
    Optional<String> shared = sharedDomain(group(replace.gid()), replace.from(), replace.to());
    if (shared.isPresent() && state.placement().isEnabled()) {
      return new Refused(shared.get() + ", or run 'ctl placement disable' first");
    }
    begin(group(replace.gid()), replace.from(), replace.to());
    return shards.changed(shared.stream().toList());
  }

  /** Starts a step of the planner, unless the state has changed since it was planned. */
  CtrlResult place(PlacementCommand.PlaceReplica step) {
    int gid = step.gid();
    Replacement live = state.replacements.live.get(gid);
    if (live != null && live.isOfLostDisk() && live.from() == step.from()) {
      // The node was lost while its empty disk was refilled. That change has to end first.
      state.replacements.live.put(gid, live.givenUp("node " + step.from() + " is silent"));
      state.placement().successors.put(gid, step.to());
      return shards.changed();
    }
    boolean isGrowth =
        step.from() == 0
            && live == null
            && state
                .group(gid)
                .filter(group -> group.nodes().size() < state.placement().replicas)
                .isPresent();
    Replace replace = new Replace(gid, step.from(), step.to());
    Optional<String> fault = isGrowth ? targetFault(replace) : replaceFault(replace);
    if (fault.isPresent()) {
      return new Refused(fault.get());
    }
    if (isGrowth) {
      admit(group(gid), 0, step.to());
    } else {
      begin(group(gid), step.from(), step.to());
    }
    return shards.changed();
  }

  /** Describes a replacement that brings replicas closer together although it need not. */
  private Optional<String> sharedDomain(GroupMembers group, int from, int to) {
    long overlap = targets.overlap(group, from, address(to));
    if (overlap <= targets.overlap(group, from, group.nodes().get(group.placeOf(from)))) {
      return Optional.empty();
    }
    return targets
        .best(group, from)
        .filter(better -> targets.overlap(group, from, address(better)) < overlap)
        .flatMap(
            better ->
                fault(
                    "node %d shares a host or zone with another replica of %s; use node %d",
                    to, nameOf(group.gid()), better));
  }

  CtrlResult drain(Drain drain) {
    int node = drain.node();
    if (!state.nodes.containsKey(node)) {
      return new Refused(neverRegistered(node));
    }
    // The first node stands for its process, because the process cannot run without it.
    List<Integer> nodes = state.withSiblings(node);
    if (!drain.drained()) {
      state.replacements.drained.removeAll(nodes);
      return shards.changed();
    }
    ReplicaTargets outside = new ReplicaTargets(state, nodes);
    for (GroupMembers group : state.groups()) {
      if (nodes.stream().anyMatch(each -> group.isOn(each) && outside.isStuck(group, each))) {
        return new Refused(
            String.format(
                Locale.ROOT,
                "%s has nowhere to go from node %d: no other node can take it; add a node first",
                nameOf(group.gid()),
                node));
      }
    }
    state.replacements.drained.addAll(nodes);
    tend();
    return shards.changed();
  }

  /** Handles a group's report of its committed voters. */
  CtrlResult settle(Settle settle) {
    Optional<Replacement> found = state.replacements.find(settle.replacement());
    if (found.isPresent()) {
      Replacement replacement = found.get();
      boolean hasCome = settle.voters().contains(replacement.coming());
      boolean hasLeft = !settle.voters().contains(replacement.leaving());
      // Not earlier: a node deletes a replica that is not in the map, and a voter must keep its
      // state.
      if (hasCome && hasLeft) {
        end(replacement.done());
      } else if (replacement.isGivenUp() && !hasCome && (!hasLeft || replacement.leaving() == 0)) {
        end(replacement);
      }
    }
    return shards.changed();
  }

  /** Requests a rollback. The group decides whether that is still possible. */
  CtrlResult giveUp(GiveUp giveUp) {
    Optional<Replacement> found = state.replacements.find(giveUp.replacement());
    if (found.isPresent() && found.get().isOfLostDisk()) {
      return new Refused(
          String.format(
              Locale.ROOT,
              "node %d has lost its replica of group %d: the replacement cannot be cancelled",
              found.get().from(),
              found.get().gid()));
    }
    found.ifPresent(live -> state.replacements.live.put(live.gid(), live.givenUp(giveUp.reason())));
    return shards.changed();
  }

  /**
   * Handles a registration. If the node has a new disk, aborts the replacements that target its old
   * one.
   */
  void registered(NodeAddress node) {
    for (Replacement live : List.copyOf(state.replacements.live.values())) {
      GroupMembers group = group(live.gid());
      int place = group.replicas().indexOf(live.coming());
      if (live.to() == node.node() && group.nodes().get(place).store() != node.store()) {
        String why = "node " + node.node() + " has lost its disk";
        state.replacements.live.put(live.gid(), live.givenUp(why));
      }
    }
    tend();
    state
        .group(Seats.GID)
        .filter(seats -> needsSeat(seats, node.node()))
        .ifPresent(seats -> admit(seats, 0, node.node()));
  }

  /** A controller that was rebuilt on the last one or two nodes grows as nodes register. */
  private boolean needsSeat(GroupMembers seats, int node) {
    return state.rebuilds() > 0
        && seats.replicas().size() < Seats.REBUILT_SIZE
        && !seats.isOn(node)
        && !targets.crowds(seats, 0, node)
        && !state.replacements.live.containsKey(Seats.GID)
        && !state.replacements.drained.contains(node)
        && hasNumbersLeft(Seats.GID);
  }

  /** Starts the replacements for lost disks and drained nodes. */
  void tend() {
    for (GroupMembers group : state.groups()) {
      if (!state.replacements.live.containsKey(group.gid()) && hasNumbersLeft(group.gid())) {
        tend(group);
      }
    }
  }

  private void tend(GroupMembers group) {
    for (NodeAddress member : group.nodes()) {
      int node = member.node();
      if (hasLostDisk(member)) {
        begin(group, node, node);
        return;
      }
    }
    if (state.placement().isEnabled()) {
      // The planner drains nodes: it knows which targets respond and have space.
      return;
    }
    for (NodeAddress member : group.nodes()) {
      Optional<Integer> target =
          state.replacements.drained.contains(member.node())
              ? targets.best(group, member.node())
              : Optional.empty();
      if (target.isPresent()) {
        begin(group, member.node(), target.get());
        return;
      }
    }
  }

  /** A founder of the controller may not have registered yet. */
  private boolean hasLostDisk(NodeAddress member) {
    NodeAddress now = state.nodes.get(member.node());
    return now != null && now.store() != member.store();
  }

  private void begin(GroupMembers group, int from, int to) {
    admit(group, group.replicas().get(group.placeOf(from)), to);
  }

  private void admit(GroupMembers group, int leaving, int to) {
    int admission = state.replacements.admissions.merge(group.gid(), 1, Integer::sum);

    int coming = ReplicaNumber.of(to, admission);
    List<NodeAddress> nodes = new ArrayList<>(group.nodes());
    List<Integer> replicas = new ArrayList<>(group.replicas());
    nodes.add(address(to));
    replicas.add(coming);
    state.put(group.with(nodes, replicas));
    state.replacements.live.put(
        group.gid(), new Replacement(state.takeMoveId(), group.gid(), leaving, coming, false, ""));
  }

  private void end(Replacement over) {
    GroupMembers group = group(over.gid());
    int gone = group.replicas().indexOf(over.isGivenUp() ? over.coming() : over.leaving());
    List<NodeAddress> nodes = new ArrayList<>(group.nodes());
    List<Integer> replicas = new ArrayList<>(group.replicas());
    if (gone >= 0) {
      nodes.remove(gone);
      replicas.remove(gone);
    }
    state.put(group.with(nodes, replicas));
    state.replacements.end(over);
    Integer successor = state.placement().successors.remove(over.gid());
    if (successor != null
        && over.isOfLostDisk()
        && replaceFault(new Replace(over.gid(), over.from(), successor)).isEmpty()) {
      begin(group(over.gid()), over.from(), successor);
    }
    tend();
  }

  private Optional<String> replaceFault(Replace replace) {
    int gid = replace.gid();
    if (state.group(gid).isEmpty()) {
      return fault("there is no group %d", gid);
    }
    Replacement live = state.replacements.live.get(gid);
    if (live != null && live.isGivenUp()) {
      return fault(
          "the new replica of group %d on node %d is being given up; wait until it has gone",
          gid, live.to());
    }
    if (live != null) {
      return fault(
          "%s is replacing its replica on node %d with one on node %d; wait for it or"
              + " cancel %d",
          nameOf(gid), live.from(), live.to(), live.id());
    }
    if (!group(gid).isOn(replace.from())) {
      return fault("node %d has no replica of %s", replace.from(), nameOf(gid));
    }
    return targetFault(replace);
  }

  private Optional<String> targetFault(Replace replace) {
    int gid = replace.gid();
    if (!state.nodes.containsKey(replace.to())) {
      return Optional.of(neverRegistered(replace.to()));
    }
    if (group(gid).isOn(replace.to())) {
      return fault("node %d has a replica of %s already", replace.to(), nameOf(gid));
    }
    if (targets.crowds(group(gid), replace.from(), replace.to())) {
      return fault(
          "node %d runs in one process with another replica of %s", replace.to(), nameOf(gid));
    }
    if (state.replacements.drained.contains(replace.to())) {
      return fault("node %d is being drained", replace.to());
    }
    if (state.outdated.contains(replace.to())) {
      return Optional.of(LevelRules.outdated(replace.to()));
    }
    if (!targets.canHold(gid, replace.to())) {
      return fault("node %d holds no data, only the controller", replace.to());
    }
    return hasNumbersLeft(gid)
        ? Optional.empty()
        : fault("%s has had too many replicas; let it leave and join again", nameOf(gid));
  }

  private boolean hasNumbersLeft(int gid) {
    return state.replacements.admissions.getOrDefault(gid, 0) < ReplicaNumber.ADMISSIONS_MAX;
  }

  private GroupMembers group(int gid) {
    return state.group(gid).orElseThrow();
  }

  private NodeAddress address(int node) {
    return Objects.requireNonNull(state.nodes.get(node));
  }

  private static String nameOf(int gid) {
    return gid == Seats.GID ? "the controller" : "group " + gid;
  }

  private static String neverRegistered(int node) {
    return "node " + node + " has never registered; start it, or see 'ctl nodes'";
  }

  @FormatMethod
  private static Optional<String> fault(String format, Object... arguments) {
    return Optional.of(String.format(Locale.ROOT, format, arguments));
  }
}
