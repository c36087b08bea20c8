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
import java.util.function.Predicate;

/**
 * Rules about which nodes hold the replicas of a group.
 *
 * <p>A replacement first adds the new replica to the map, and its node creates it empty. The group
 * then swaps the replicas by joint consensus. Only after the group confirms this does the old
 * replica leave the map, and its node deletes it. So after any crash the group still has all
 * members it counts on. A group grows or shrinks by the same steps, without an old or a new
 * replica.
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
    Optional<String> fault = isGrowth ? targetFault(replace) : stepFault(replace);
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
        .flatMap(better ->
            fault(
                "node %d shares a host or zone with another replica of %s; use node %d",
                to, nameOf(group.gid()), better));
  }

  CtrlResult drain(Drain drain) {
    for (int node : drain.nodes()) {
      if (!state.nodes.containsKey(node)) {
        return new Refused(neverRegistered(node));
      }
    }
    // The first node stands for its process, because the process cannot run without it.
    List<Integer> nodes = state.withSiblings(drain.nodes());
    if (!drain.drained()) {
      return undrain(nodes.stream().filter(state.replacements.drained::contains).toList());
    }
    ReplicaTargets outside = new ReplicaTargets(state, nodes);
    for (GroupMembers group : state.groups()) {
      for (int node : nodes) {
        if (group.isOn(node) && outside.isStuck(group, node)) {
          return new Refused(
              String.format(
                  Locale.ROOT,
                  "%s has nowhere to go from node %d: too few nodes would remain for its replicas; add a node first, or keep fewer replicas with 'ctl placement shrink'",
                  nameOf(group.gid()),
                  node));
        }
      }
    }
    state.replacements.drained.addAll(nodes);
    if (state.featureLevel() >= ReplayedLevels.EXTENDED_DRAINS) {
      state.replacements.withdraw(live -> nodes.contains(live.to()));
    }
    tend();
    return shards.changed();
  }

  private CtrlResult undrain(List<Integer> nodes) {
    state.replacements.drained.removeAll(nodes);
    Predicate<Replacement> isOfDrain = live -> nodes.contains(live.from());
    if (state.featureLevel() >= ReplayedLevels.EXTENDED_DRAINS) {
      state.replacements.withdraw(isOfDrain);
    } else if (state.replacements.live.values().stream().anyMatch(isOfDrain)) {
      return shards.changed(
          List.of(
              "below feature level 7, the copies in 'ctl moves --replicas' go on; 'ctl cancel' stops each"));
    }
    return shards.changed();
  }

  /** Handles a group's report of its committed voters. */
  CtrlResult settle(Settle settle) {
    Optional<Replacement> found = state.replacements.find(settle.replacement());
    if (found.isPresent()) {
      Replacement replacement = found.get();
      boolean hasLeft = !settle.voters().contains(replacement.leaving());
      boolean hasCome =
          replacement.isRemoval() ? hasLeft : settle.voters().contains(replacement.coming());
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
    return shards.changed(
        found.map(Replacement::from).filter(state.replacements.drained::contains).stream()
            .map(ReplicaRules::stillDrained)
            .toList());
  }

  private static String stillDrained(int node) {
    return String.format(
        Locale.ROOT,
        "node %d is still drained, so its replica will leave anew; to keep it there, run 'ctl drain %d --undo' or 'ctl placement pause'",
        node,
        node);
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
    // While placement is on, the planner drains nodes: it knows which targets have space.
    if (state.placement().isEnabled() || state.placement().isPaused()) {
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

    int coming = to == 0 ? ReplicaNumber.vacant(admission) : ReplicaNumber.of(to, admission);
    if (to != 0) {
      List<NodeAddress> nodes = new ArrayList<>(group.nodes());
      List<Integer> replicas = new ArrayList<>(group.replicas());
      nodes.add(address(to));
      replicas.add(coming);
      state.put(group.with(nodes, replicas));
    }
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
      replicas.remove(/* index */ gone);
    }
    state.put(group.with(nodes, replicas));
    state.replacements.end(over);
    Integer successor = state.placement().successors.remove(over.gid());
    if (successor != null
        && over.isOfLostDisk()
        && stepFault(new Replace(over.gid(), over.from(), successor)).isEmpty()) {
      begin(group(over.gid()), over.from(), successor);
    }
    tend();
  }

  /** Only a step of the planner may lack a target. */
  private Optional<String> stepFault(Replace step) {
    return step.to() == 0 ? sourceFault(step).or(() -> removalFault(step)) : replaceFault(step);
  }

  private Optional<String> removalFault(Replace step) {
    ReplicaGoals goals = ReplicaGoals.of(state);
    boolean isOrdered = goals.isShrinking() || state.replacements.drained.contains(step.from());
    // SAFETY removals-are-ordered: a step that was planned before the orders changed would delete a
    // replica that the operator wants to keep
    if (!isOrdered || !goals.allows(step.gid(), group(step.gid()).nodes().size() - 1L)) {
      return fault("%s has no replica to spare", nameOf(step.gid()));
    }
    return numberFault(step.gid());
  }

  private Optional<String> replaceFault(Replace replace) {
    return sourceFault(replace).or(() -> targetFault(replace));
  }

  private Optional<String> sourceFault(Replace replace) {
    int gid = replace.gid();
    if (state.group(gid).isEmpty()) {
      return fault("there is no group %d", gid);
    }
    Replacement live = state.replacements.live.get(gid);
    if (live != null && live.isRemoval()) {
      return fault("%s is removing its replica on node %d; wait for it", nameOf(gid), live.from());
    }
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
    return Optional.empty();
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
    return numberFault(gid);
  }

  private Optional<String> numberFault(int gid) {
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
