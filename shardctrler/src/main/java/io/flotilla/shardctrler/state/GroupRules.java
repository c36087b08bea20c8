package io.flotilla.shardctrler.state;

import com.google.errorprone.annotations.FormatMethod;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.shardctrler.command.CtrlCommand.Abandon;
import io.flotilla.shardctrler.command.CtrlCommand.Found;
import io.flotilla.shardctrler.command.CtrlCommand.Join;
import io.flotilla.shardctrler.command.CtrlCommand.Leave;
import io.flotilla.shardctrler.command.CtrlCommand.NewGroup;
import io.flotilla.shardctrler.command.CtrlCommand.Register;
import io.flotilla.shardctrler.command.CtrlResult;
import io.flotilla.shardctrler.command.CtrlResult.Refused;
import io.flotilla.shardctrler.command.MoveStats;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** Rules about nodes and groups. A refused command changes nothing: checks come before effects. */
final class GroupRules {
  static final int NODES_MAX = 1_024;

  /**
   * All replicas must refuse the same requests, so a higher limit needs a feature level. The whole
   * map must also fit into a message of 4 MiB, each plan reads all groups in one task of the loop,
   * and a group needs a shard.
   */
  static final int GROUPS_MAX = 4_096;

  static final int VOTERS_MAX = 15;
  private static final long INCARNATIONS_PER_REBUILD = 1_000_000;
  private static final int ZONE_CHARS_MAX = 255;
  private static final int ADDRESS_CHARS_MAX = 261; // a DNS name of 255, a colon, a port

  private final ControllerState state;
  private final ShardRules shards;
  private final ReplicaRules replicas;

  GroupRules(ControllerState state, ShardRules shards, ReplicaRules replicas) {
    this.state = state;
    this.shards = shards;
    this.replicas = replicas;
  }

  CtrlResult register(Register register) {
    NodeAddress node = register.node();
    Optional<String> fault = registerFault(register);
    if (fault.isPresent()) {
      return new Refused(fault.get());
    }
    state.nodes.put(node.node(), node);
    state.zones.put(node.node(), register.zone());
    state.placement().hosts.remove(node.node());
    // Replicas of release 0.1.0 ignore the host. Nodes register again when the level rises.
    if (state.featureLevel() >= ReplayedLevels.PLACEMENT && !register.host().isEmpty()) {
      state.placement().hosts.put(node.node(), register.host());
    }
    registerProcess(node.node(), register.process());
    state.outdated.remove(node.node());
    state.registeredLevels.put(node.node(), register.featureLevel());
    if (register.holdsData()) {
      state.withoutData.remove(node.node());
    } else {
      state.withoutData.add(node.node());
    }
    for (GroupMembers group : state.groups()) {
      if (group.isOn(node.node())) {
        List<NodeAddress> members =
            group.nodes().stream()
                .map(member -> member.node() == node.node() ? now(member, node) : member)
                .toList();
        state.put(group.with(members, group.replicas()));
      }
    }
    replicas.registered(node);
    return shards.changed();
  }

  /** Replicas of release 0.3.2 ignore the process, so it counts only when none of them is left. */
  private void registerProcess(int node, int process) {
    state.placement().processes.remove(node);
    if (state.featureLevel() >= ReplayedLevels.SHARED_PROCESSES && process != 0) {
      state.placement().processes.put(node, process);
      if (state.replacements.drained.contains(process)) {
        state.replacements.drained.add(node);
      }
    }
  }

  /** A founder may have registered a new address or disk since bootstrap. */
  CtrlResult found(Found found) {
    if (state.seats().isEmpty()) {
      List<NodeAddress> members =
          found.nodes().stream()
              .map(member -> now(member, state.nodes.getOrDefault(member.node(), member)))
              .toList();
      List<Integer> numbers = found.replicas();
      state.put(new GroupMembers(Seats.GID, Seats.INCARNATION, members, numbers, numbers));
      int last = numbers.stream().mapToInt(ReplicaNumber::admission).max().orElse(0);
      state.replacements.admissions.put(Seats.GID, last);
      replicas.tend();
    }
    return shards.changed();
  }

  CtrlResult join(Join join) {
    Optional<String> fault = joinFault(join);
    if (fault.isPresent()) {
      return new Refused(fault.get());
    }
    List<String> warnings = new ArrayList<>();
    for (NewGroup group : join.groups()) {
      if (isMember(group)) {
        continue;
      }
      // A rebuilt controller does not know the groups that had left before.
      long used =
          Math.max(
              state.incarnations.getOrDefault(group.gid(), 0L),
              state.rebuilds() * INCARNATIONS_PER_REBUILD);
      long incarnation = used + 1;
      state.incarnations.put(group.gid(), incarnation);
      state.draft().put(new GroupMembers(group.gid(), incarnation, addresses(group)));
      if (group.nodes().size() % 2 == 0) {
        warnings.add(
            String.format(
                Locale.ROOT,
                "group %d has %d voters: it survives no more failures than with one less",
                group.gid(),
                group.nodes().size()));
      }
    }
    if (!join.hold()) {
      shards.spread();
    }
    return shards.changed(warnings);
  }

  CtrlResult leave(Leave leave) {
    Optional<String> fault = leaveFault(leave);
    if (fault.isPresent()) {
      return new Refused(fault.get());
    }
    if (isGone(leave)) {
      return shards.changed();
    }
    leave.gids().stream().filter(state.draft().groups()::containsKey).forEach(state.leaving::add);
    if (state.staying().isEmpty()) {
      abandonAll();
      return shards.changed();
    }
    for (Move move : List.copyOf(state.moves())) {
      if (move.phase() == Move.Phase.COPY && state.leaving.contains(move.to())) {
        shards.abort(move, "group " + move.to() + " leaves");
      }
    }
    for (int shard = 0; shard < state.draft().shardCount(); shard++) {
      ShardEntry entry = state.entry(shard);
      if (state.leaving.contains(entry.target())) {
        state.draft().setTarget(shard, entry.owner());
      }
    }
    if (!leave.hold()) {
      shards.spreadAfterLeave();
    }
    removeEmptied();
    return shards.changed();
  }

  /**
   * The lost group counts as having acknowledged all its moves, which may free a leaving group that
   * waited only for it. Its shards lose their owner. The next owner starts empty, at an epoch above
   * any that the lost group has seen.
   */
  CtrlResult abandon(Abandon abandon) {
    int gid = abandon.gid();
    if (!state.incarnations.containsKey(gid)) {
      return new Refused("there is no group " + gid);
    }
    for (Move move : List.copyOf(state.moves())) {
      if (move.involves(gid)) {
        Move told =
            move.phase() == Move.Phase.COPY
                ? shards.abort(move, "group " + gid + " is lost")
                : move;
        state
            .move(told.id())
            .ifPresent(live -> state.advance(live.acked(live.to() == gid, MoveStats.NONE)));
      }
    }
    for (int shard = 0; shard < state.draft().shardCount(); shard++) {
      ShardEntry entry = state.entry(shard);
      int owner = entry.owner() == gid ? 0 : entry.owner();
      if (entry.target() == gid) {
        state.draft().setTarget(shard, owner);
      }
      if (entry.owner() == gid) {
        state.draft().setOwner(shard, owner, entry.epoch() + 1);
      }
    }
    if (state.draft().groups().containsKey(gid)) {
      state.draft().remove(gid);
    }
    state.leaving.remove(gid);
    state.replacements.forget(gid);
    shards.spreadAfterLeave();
    removeEmptied();
    return shards.changed();
  }

  /** Removes leaving groups without shards or moves. Every rule that can empty a group calls it. */
  void removeEmptied() {
    for (int gid : List.copyOf(state.leaving)) {
      boolean isNeeded =
          state.moves().stream().anyMatch(move -> move.involves(gid)) || ownsShards(gid);
      if (!isNeeded) {
        state.draft().remove(gid);
        state.leaving.remove(gid);
        state.replacements.forget(gid);
      }
    }
  }

  /** The last groups leave by force, so none remains to receive shards or acknowledge moves. */
  private void abandonAll() {
    for (Move move : List.copyOf(state.moves())) {
      Move over = move.phase() == Move.Phase.COPY ? shards.abort(move, "all groups leave") : move;
      state.move(over.id()).ifPresent(live -> state.advance(live.bothAcked()));
    }
    for (int shard = 0; shard < state.draft().shardCount(); shard++) {
      ShardEntry entry = state.entry(shard);
      state.draft().setTarget(shard, 0);
      if (entry.owner() != 0) {
        state.draft().setOwner(shard, 0, entry.epoch() + 1);
      }
    }
    removeEmptied();
  }

  private boolean ownsShards(int gid) {
    for (int shard = 0; shard < state.draft().shardCount(); shard++) {
      if (state.entry(shard).owner() == gid) {
        return true;
      }
    }
    return false;
  }

  private Optional<String> registerFault(Register register) {
    NodeAddress node = register.node();
    if (node.node() < 1 || node.store() == 0) {
      return fault("node %d with store %d: ids start at 1", node.node(), node.store());
    }
    if (node.node() > ReplicaNumber.NODE_MAX) {
      return fault("node %d: ids end at %d", node.node(), ReplicaNumber.NODE_MAX);
    }
    // At the first level, replicas of release 0.1.0 apply this too, without this check.
    if (state.featureLevel() >= ReplayedLevels.RECORDED_LEVELS
        && register.featureLevel() < state.featureLevel()) {
      return Optional.of(LevelRules.outdated(node.node()));
    }
    if (register.zone().length() > ZONE_CHARS_MAX) {
      return fault("the zone of node %d has more than %d characters", node.node(), ZONE_CHARS_MAX);
    }
    if (isBadAddress(node.client()) || isBadAddress(node.peer())) {
      return fault("node %d needs a client and a peer address", node.node());
    }
    for (NodeAddress known : state.nodes.values()) {
      if (known.node() != node.node() && known.store() == node.store()) {
        return fault("the data directory of node %d belongs to node %d", node.node(), known.node());
      }
    }
    if (!state.nodes.containsKey(node.node()) && state.nodes.size() >= NODES_MAX) {
      return fault("there are %d nodes already", NODES_MAX);
    }
    return Optional.empty();
  }

  private Optional<String> joinFault(Join join) {
    if (join.groups().isEmpty()) {
      return fault("join names no group");
    }
    TreeSet<Integer> gids = new TreeSet<>();
    for (NewGroup group : join.groups()) {
      if (!gids.add(group.gid())) {
        return fault("group %d is named twice", group.gid());
      }
      Optional<String> fault = newGroupFault(group);
      if (fault.isPresent()) {
        return fault;
      }
    }
    gids.addAll(state.draft().groups().keySet());
    return gids.size() > GROUPS_MAX
        ? fault("there can be at most %d groups", GROUPS_MAX)
        : Optional.empty();
  }

  private Optional<String> newGroupFault(NewGroup group) {
    int gid = group.gid();
    if (gid < 1) {
      return fault("group %d: group ids start at 1", gid);
    }
    if (group.nodes().isEmpty() || group.nodes().size() > VOTERS_MAX) {
      return fault(
          "group %d has %d nodes; 1 to %d are allowed", gid, group.nodes().size(), VOTERS_MAX);
    }
    if (new TreeSet<>(group.nodes()).size() < group.nodes().size()) {
      return fault("group %d names a node twice", gid);
    }
    if (!isMember(group)
        && group.nodes().stream().map(state::processOf).distinct().count() < group.nodes().size()) {
      return fault("group %d names two nodes of one process; see 'ctl nodes'", gid);
    }
    for (int node : group.nodes()) {
      if (!state.nodes.containsKey(node)) {
        return fault(
            "group %d: node %d has never registered; start it, or see 'ctl nodes'", gid, node);
      }
      if (state.outdated.contains(node)) {
        return Optional.of(LevelRules.outdated(node));
      }
      if (state.withoutData.contains(node)) {
        return fault("group %d: node %d holds no data, only the controller", gid, node);
      }
      if (state.replacements.drained.contains(node) && !isMember(group)) {
        return fault("group %d: node %d is being drained", gid, node);
      }
    }
    if (state.leaving.contains(gid)) {
      return fault("group %d is leaving; it can join again once its shards have moved", gid);
    }
    return state.draft().groups().containsKey(gid) && !isMember(group)
        ? fault("group %d exists with other nodes", gid)
        : Optional.empty();
  }

  private Optional<String> leaveFault(Leave leave) {
    if (leave.gids().isEmpty()) {
      return fault("leave names no group");
    }
    SortedSet<Integer> left = state.staying();
    TreeSet<Integer> named = new TreeSet<>();
    for (int gid : leave.gids()) {
      if (!state.incarnations.containsKey(gid)) {
        return fault("there is no group %d", gid);
      }
      if (!named.add(gid)) {
        return fault("group %d is named twice", gid);
      }
    }
    left.removeAll(leave.gids());
    return left.isEmpty() && !leave.force() && !isGone(leave)
        ? fault(
            "no group would be left, so all keys would be lost; join another group first, or give"
                + " --discard-all-data (in a request, force discards them)")
        : Optional.empty();
  }

  /** Whether all named groups have already left, which makes the command a no-op. */
  private boolean isGone(Leave leave) {
    return leave.gids().stream().noneMatch(state.draft().groups()::containsKey);
  }

  /** Whether the group already exists on these nodes, which makes its join a no-op. */
  private boolean isMember(NewGroup group) {
    GroupMembers known = state.draft().groups().get(group.gid());
    return known != null
        && new TreeSet<>(group.nodes())
            .equals(new TreeSet<>(known.nodes().stream().map(NodeAddress::node).toList()));
  }

  private List<NodeAddress> addresses(NewGroup group) {
    return group.nodes().stream()
        .map(node -> Objects.requireNonNull(state.nodes.get(node)))
        .toList();
  }

  /**
   * A member's address after its node has registered. Only the same store takes the new address. A
   * different store is a different replica, so the old one becomes unreachable.
   */
  private static NodeAddress now(NodeAddress member, NodeAddress registered) {
    return member.store() == registered.store()
        ? registered
        : new NodeAddress(member.node(), member.store(), member.client(), "");
  }

  private static boolean isBadAddress(String address) {
    return address.isEmpty() || address.length() > ADDRESS_CHARS_MAX;
  }

  @FormatMethod
  private static Optional<String> fault(String format, Object... arguments) {
    return Optional.of(String.format(Locale.ROOT, format, arguments));
  }
}
