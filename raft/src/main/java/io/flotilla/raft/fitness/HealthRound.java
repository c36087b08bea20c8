package io.flotilla.raft.fitness;

import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.internal.v1.Topology;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The reports of the nodes that have answered one health check, however they were asked. Pure. */
public interface HealthRound {
  /** Orders topologies from the oldest to the newest. */
  Comparator<Topology> AGE =
      Comparator.comparingLong(Topology::getMapVersion)
          .thenComparingLong(Topology::getControllerIndex);

  /** The reports by node id. */
  SortedMap<Integer, NodeHealth> byNode();

  /** The newest topology that any node knows. Only controller replicas know every node. */
  default Topology topology() {
    List<Topology> known = byNode().values().stream().map(NodeHealth::getTopology).toList();
    Topology newest = known.stream().max(AGE).orElse(Topology.getDefaultInstance());
    Topology ofController =
        known.stream().filter(each -> each.getControllerIndex() > 0).max(AGE).orElse(newest);
    return newest.toBuilder()
        .putAllNodes(ofController.getNodesMap())
        .putAllNodes(newest.getNodesMap())
        .clearDrained()
        .addAllDrained(ofController.getDrainedList())
        .build();
  }

  /** The controller and the data groups. Every cluster has a controller, even if no node knows. */
  default List<GroupHealth> groups() {
    List<Topology.Group> known = topology().getGroupsList();
    return GroupHealth.of(
        known.isEmpty() ? List.of(Topology.Group.getDefaultInstance()) : known, byNode());
  }

  /** The node, and those that have reported to run in the same process. */
  default Set<Integer> processOf(int node) {
    Map<Integer, Integer> firsts = new TreeMap<>();
    byNode()
        .forEach(
            (id, report) -> firsts.put(id, report.getProcess() == 0 ? id : report.getProcess()));
    int first = firsts.computeIfAbsent(node, silent -> silent);
    firsts.values().removeIf(each -> each != first);
    return firsts.keySet();
  }
}
