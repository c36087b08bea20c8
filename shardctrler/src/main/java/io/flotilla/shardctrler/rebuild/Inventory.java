package io.flotilla.shardctrler.rebuild;

import io.flotilla.base.call.NodeMessages;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.internal.v1.ReplicaReport;
import io.flotilla.internal.v1.SeatReport;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The reports of all nodes that answered. Pure. */
final class Inventory {
  /** The report of one node, with the newest map it knows and its replicas of data groups. */
  record NodeReport(SeatReport seat, Optional<ShardMap> map, List<ReplicaReport> replicas) {
    NodeAddress address() {
      return NodeMessages.node(seat.getSelf().getNode());
    }
  }

  private final List<NodeReport> nodes;
  private final ShardMap map;
  private final TreeMap<Integer, GroupView> groups = new TreeMap<>();

  Inventory(List<NodeReport> nodes) {
    this.nodes = List.copyOf(nodes);
    // A node opens a replica only after the map that names it is durable, so this map has every
    // group that has a replica on these nodes and has not left.
    this.map =
        nodes.stream()
            .flatMap(node -> node.map().stream())
            .max(Comparator.comparingLong(ShardMap::version))
            .orElseThrow(() ->
                RebuildFailure.refused(
                    "no reachable node has a shard map: add data nodes to --endpoints"));
    map.groups().forEach((gid, members) -> groups.put(gid, new GroupView(members, nodes)));
  }

  List<NodeReport> nodes() {
    return nodes;
  }

  /** The newest map of any node. The lost controller may have decided more. */
  ShardMap map() {
    return map;
  }

  SortedMap<Integer, GroupView> groups() {
    return Collections.unmodifiableSortedMap(groups);
  }

  List<Integer> groups(GroupView.Health health) {
    return groups.values().stream()
        .filter(group -> group.health() == health)
        .map(GroupView::gid)
        .toList();
  }

  /** The nodes that others know and that did not answer, by id. */
  List<NodeAddress> lost() {
    TreeMap<Integer, NodeAddress> lost = new TreeMap<>();
    for (NodeReport node : nodes) {
      node.seat().getPeersList().forEach(peer -> lost.put(peer.getNode(), NodeMessages.node(peer)));
    }
    // A node's directory may name a store that the newest map has replaced.
    map.replicaNodes().stream()
        .filter(member -> !member.peer().isEmpty())
        .forEach(member -> lost.put(member.node(), member));
    nodes.forEach(node -> lost.remove(node.address().node()));
    return List.copyOf(lost.values());
  }

  /** The newest incarnation of the controller that any node knows. */
  long incarnation() {
    return nodes.stream().mapToLong(node -> node.seat().getIncarnation()).max().orElseThrow();
  }

  /** Whether that controller has a leader, or enough replicas to elect one. */
  boolean hasController() {
    long newest = incarnation();
    List<ReplicaReport> replicas =
        nodes.stream()
            .map(node -> node.seat().getReplica())
            .filter(replica -> replica.getIncarnation() == newest)
            .toList();
    List<Integer> intact =
        replicas.stream()
            .filter(replica -> !replica.getDamaged())
            .map(ReplicaReport::getReplica)
            .toList();
    return replicas.stream().anyMatch(replica -> replica.getLeader() != 0)
        || GroupView.furthest(replicas)
            .filter(replica -> GroupView.isQuorum(intact, replica))
            .isPresent();
  }
}
