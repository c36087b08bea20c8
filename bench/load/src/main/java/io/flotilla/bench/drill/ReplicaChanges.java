package io.flotilla.bench.drill;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.bench.drill.history.RecordedLoad;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Drills that replace replicas. One thread. */
final class ReplicaChanges {
  private static final long DEAD_MILLIS = 1_000;
  private static final long REST_MILLIS = 1_500;
  private static final int DRAIN_EVERY = 4;

  private ReplicaChanges() {}

  /**
   * Kills a node, deletes its data, and waits until every group has given it a new replica. Only
   * then is the next node wiped, because a group cannot survive losing two of three disks.
   */
  static void wipeNode(DrillContext context) throws IOException {
    while (context.goesOn()) {
      wipe(context, context.any(context.site().nodes()));
      context.hold(REST_MILLIS);
    }
  }

  static void wipe(DrillContext context, int node) throws IOException {
    RecordedLoad.Fault lost = context.fault("node %d loses its disk", node);
    List<Long> stores = storesOf(context.map(), node);
    int controllers = context.status().getControllersCount();
    context.servers().kill(node);
    context.holdFully(DEAD_MILLIS);
    context.servers().wipe(node);
    context.servers().start(node);
    context.until(
        "node " + node + " has its replicas back",
        () ->
            isQuiet(context)
                && stores.stream().noneMatch(storesOf(context.map(), node)::contains)
                && context.status().getControllersCount() == controllers);
    lost.over();
  }

  /** Moves one replica to a node outside its group, or sometimes drains a whole node. */
  static void replaceNode(DrillContext context) {
    while (context.goesOn()) {
      if (context.random().nextInt(DRAIN_EVERY) == 0) {
        drain(context);
      } else {
        replace(context);
      }
      context.hold(REST_MILLIS);
    }
  }

  private static void replace(DrillContext context) {
    GroupMembers group = context.any(List.copyOf(context.map().groups().values()));
    List<Integer> members = group.nodes().stream().map(NodeAddress::node).toList();
    List<Integer> others = new ArrayList<>(context.site().nodes());
    others.removeAll(members);
    int from = context.any(members);
    int to = context.any(others);
    RecordedLoad.Fault replaced =
        context.fault("group %d moves from node %d to node %d", group.gid(), from, to);
    context.ask(() -> context.admin().replace(group.gid(), from, to));
    context.until("node " + from + " is replaced", () -> isQuiet(context));
    replaced.over();
  }

  private static void drain(DrillContext context) {
    int node = context.any(context.site().nodes());
    RecordedLoad.Fault drained = context.fault("node %d is drained", node);
    context.ask(() -> context.admin().drain(node));
    context.until("node " + node + " is empty", () -> storesOf(context.map(), node).isEmpty());
    context.ask(() -> context.admin().undrain(node));
    drained.over();
  }

  private static boolean isQuiet(DrillContext context) {
    return context.ask(() -> context.admin().moves(false)).getReplacementsCount() == 0;
  }

  /** The store ids that the map lists for the replicas on {@code node}. */
  private static List<Long> storesOf(ShardMap map, int node) {
    return map.groups().values().stream()
        .flatMap(group -> group.nodes().stream())
        .filter(member -> member.node() == node)
        .map(NodeAddress::store)
        .toList();
  }
}
