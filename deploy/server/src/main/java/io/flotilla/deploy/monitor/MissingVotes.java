package io.flotilla.deploy.monitor;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.raft.host.RaftHost;
import io.flotilla.shardctrler.service.ControllerRole;
import io.flotilla.shardkv.node.DataNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the groups that count on a vote which this node cannot give yet. While there is one,
 * stopping another node can take that group's majority away. On the loop.
 *
 * <p>A replica that moves here from another node is no such case: the old one votes until the new
 * one does.
 */
record MissingVotes(NodeAccess node, ControllerRole controller, Optional<DataNode> data) {
  /** The reason for {@code /readyz}; empty if no vote is missing. */
  String reason() {
    Optional<ShardMap> map = data.flatMap(running -> running.state().map());
    Optional<GroupMembers> seats =
        controller.state().flatMap(state -> state.group(0)).or(controller::members);
    if ((data.isPresent() && map.isEmpty()) || (seats.isEmpty() && mayHaveLostASeat())) {
      return "waiting for the controller to name its replicas";
    }
    List<GroupMembers> groups = new ArrayList<>();
    seats.ifPresent(groups::add);
    map.ifPresent(known -> groups.addAll(known.groups().values()));
    groups.removeIf(group -> !group.isOn(node.identity().node()));

    RaftHost host = node.host();
    Set<GroupId> unopened = new TreeSet<>(host.unopened());
    Set<GroupId> damaged = new TreeSet<>(host.suspects());
    // Without a leader nothing heals, and the node would stay unready for its other groups too.
    damaged.removeIf(id -> host.status(id).filter(status -> status.leader() != 0).isEmpty());
    return describe("refilling its new disk", groups, this::countsOnALostDisk)
        .or(() -> describe("opening its replicas", groups, each -> unopened.contains(idOf(each))))
        .or(() -> describe("repairing its replicas", groups, each -> damaged.contains(idOf(each))))
        .orElse("");
  }

  /** Only the controller's first voters know their seats without being told. */
  private boolean mayHaveLostASeat() {
    return node.identity().admission() > 0
        || (node.config().isController() && node.identity().controllers().isEmpty());
  }

  /** The old replica leaves the list only after the group has committed the new one as a voter. */
  private boolean countsOnALostDisk(GroupMembers group) {
    NodeAddress self = node.self();
    return group.nodes().stream()
        .anyMatch(member -> member.node() == self.node() && member.store() != self.store());
  }

  /** Names only the first group, so that the reason does not change with each step. */
  private static Optional<String> describe(
      String work, List<GroupMembers> groups, Predicate<GroupMembers> isMissing) {
    return groups.stream()
        .filter(isMissing)
        .findFirst()
        .map(first -> work + ": it does not vote in " + GroupId.nameOf(first.gid()) + " yet");
  }

  private static GroupId idOf(GroupMembers group) {
    return new GroupId(group.gid(), group.incarnation());
  }
}
