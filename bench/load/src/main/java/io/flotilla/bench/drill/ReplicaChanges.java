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
  static void wipeNode(DrillContext stage) throws IOException {
    while (stage.goesOn()) {
      wipe(stage, stage.any(stage.site().nodes()));
      stage.hold(REST_MILLIS);
    }
  }

  static void wipe(DrillContext stage, int node) throws IOException {
    RecordedLoad.Fault lost = stage.fault("node %d loses its disk", node);
    List<Long> stores = storesOf(stage.map(), node);
    int controllers = stage.status().getControllersCount();
    stage.servers().kill(node);
    stage.holdFully(DEAD_MILLIS);
    stage.servers().wipe(node);
    stage.servers().start(node);
    stage.until(
        "node " + node + " has its replicas back",
        () ->
            isQuiet(stage)
                && stores.stream().noneMatch(storesOf(stage.map(), node)::contains)
                && stage.status().getControllersCount() == controllers);
    lost.over();
  }

  /** Moves one replica to a node outside its group, or sometimes drains a whole node. */
  static void replaceNode(DrillContext stage) {
    while (stage.goesOn()) {
      if (stage.random().nextInt(DRAIN_EVERY) == 0) {
        drain(stage);
      } else {
        replace(stage);
      }
      stage.hold(REST_MILLIS);
    }
  }

  private static void replace(DrillContext stage) {
    GroupMembers group = stage.any(List.copyOf(stage.map().groups().values()));
    List<Integer> members = group.nodes().stream().map(NodeAddress::node).toList();
    List<Integer> others = new ArrayList<>(stage.site().nodes());
    others.removeAll(members);
    int from = stage.any(members);
    int to = stage.any(others);
    RecordedLoad.Fault replaced =
        stage.fault("group %d moves from node %d to node %d", group.gid(), from, to);
    stage.ask(() -> stage.admin().replace(group.gid(), from, to));
    stage.until("node " + from + " is replaced", () -> isQuiet(stage));
    replaced.over();
  }

  private static void drain(DrillContext stage) {
    int node = stage.any(stage.site().nodes());
    RecordedLoad.Fault drained = stage.fault("node %d is drained", node);
    stage.ask(() -> stage.admin().drain(node));
    stage.until("node " + node + " is empty", () -> storesOf(stage.map(), node).isEmpty());
    stage.ask(() -> stage.admin().undrain(node));
    drained.over();
  }

  private static boolean isQuiet(DrillContext stage) {
    return stage.ask(() -> stage.admin().moves(false)).getReplacementsCount() == 0;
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
