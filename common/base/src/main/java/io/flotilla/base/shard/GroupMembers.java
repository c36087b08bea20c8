package io.flotilla.base.shard;

import io.flotilla.base.check.Check;
import java.util.List;
import java.util.OptionalInt;

/**
 * The replicas of one group.
 *
 * @param gid group id; 0 is the controller's own group, which is in no map
 * @param incarnation grows each time the gid joins anew after it left
 * @param nodes where its replicas are; while one is being replaced, the old and the new place
 * @param replicas the number of each of them in the group, in the order of {@code nodes}
 * @param founders the numbers of its first voters, which are their nodes' ids; they never change
 */
public record GroupMembers(
    int gid,
    long incarnation,
    List<NodeAddress> nodes,
    List<Integer> replicas,
    List<Integer> founders) {
  public GroupMembers {
    Check.that(gid >= 0, "gid %d", gid);
    Check.that(nodes.size() == replicas.size(), "%s have the numbers %s", nodes, replicas);
    nodes = List.copyOf(nodes);
    replicas = List.copyOf(replicas);
    founders = List.copyOf(founders);
  }

  /** A new group, with all of {@code nodes} as its first voters. */
  public GroupMembers(int gid, long incarnation, List<NodeAddress> nodes) {
    this(gid, incarnation, nodes, idsOf(nodes), idsOf(nodes));
  }

  /** The same group with other replicas. */
  public GroupMembers with(List<NodeAddress> newNodes, List<Integer> newReplicas) {
    return new GroupMembers(gid, incarnation, newNodes, newReplicas, founders);
  }

  /** The nodes of its replicas. A node whose disk is being replaced appears once. */
  public List<Integer> nodeIds() {
    return idsOf(nodes).stream().distinct().toList();
  }

  /** Whether it has a replica on {@code node}, with any of that node's stores. */
  public boolean isOn(int node) {
    return placeOf(node) >= 0;
  }

  /**
   * The first index of {@code node} in {@link #nodes}, or -1. It allocates nothing, because a
   * registration asks thousands of groups.
   */
  public int placeOf(int node) {
    for (int place = 0; place < nodes.size(); place++) {
      if (nodes.get(place).node() == node) {
        return place;
      }
    }
    return -1;
  }

  /** The number of the replica that the store of {@code node} holds, if the group has one there. */
  public OptionalInt replicaOn(NodeAddress node) {
    for (int i = 0; i < nodes.size(); i++) {
      if (nodes.get(i).node() == node.node() && nodes.get(i).store() == node.store()) {
        return OptionalInt.of(replicas.get(i));
      }
    }
    return OptionalInt.empty();
  }

  private static List<Integer> idsOf(List<NodeAddress> nodes) {
    return nodes.stream().map(NodeAddress::node).toList();
  }
}
