package io.flotilla.deploy.health;

import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.internal.v1.Topology;
import io.flotilla.shardctrler.state.OtherSites;
import io.flotilla.v1.SiteRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the nodes answered.
 *
 * @param byAddress the reports of the nodes, by the client address that was asked
 * @param tlsFailures why no TLS connection came about, by the addresses that did accept one by TCP
 * @param strangers the other clusters that have answered, by address
 */
public record NodeReports(
    Map<String, NodeHealth> byAddress,
    Map<String, String> tlsFailures,
    Map<String, String> strangers) {
  private static final Comparator<Topology> AGE =
      Comparator.comparingLong(Topology::getMapVersion)
          .thenComparingLong(Topology::getControllerIndex);

  public NodeReports(Map<String, NodeHealth> byAddress) {
    this(byAddress, Map.of());
  }

  public NodeReports(Map<String, NodeHealth> byAddress, Map<String, String> tlsFailures) {
    this(byAddress, tlsFailures, Map.of());
  }

  /** The newest topology that any node knows. Only controller replicas know every node. */
  Topology topology() {
    List<Topology> known = byAddress.values().stream().map(NodeHealth::getTopology).toList();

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

  /**
   * The other sites in the newest replica of the controller that answers. It is empty if none does.
   */
  public Optional<List<SiteRecord>> sites() {
    return byAddress.values().stream()
        .map(NodeHealth::getTopology)
        .filter(Topology::hasSites)
        .max(AGE)
        .map(newest -> OtherSites.decode(newest.getSites()));
  }

  /** The id of the cluster; empty if no node has joined one. */
  public String cluster() {
    return byAddress.values().stream()
        .map(NodeHealth::getCluster)
        .filter(id -> !id.isEmpty())
        .findFirst()
        .orElse("");
  }

  /** How many shards the cluster has. */
  int shardCount() {
    Topology topology = topology();
    return topology.getShardsWithoutOwner()
        + topology.getGroupsList().stream().mapToInt(Topology.Group::getShards).sum();
  }

  /** The client address of every known node; of a node that answered, the one that worked. */
  public SortedMap<Integer, String> addresses() {
    SortedMap<Integer, String> addresses = new TreeMap<>(topology().getNodesMap());
    byAddress.forEach((address, report) -> addresses.put(report.getNode(), address));
    return addresses;
  }

  /** The drained nodes that were not asked, because they have no replicas and may be off. */
  public List<Integer> unasked() {
    Set<Integer> asked = addresses().keySet();
    return topology().getDrainedList().stream().filter(node -> !asked.contains(node)).toList();
  }

  /** The node, and those that have reported to run in the same process. */
  public Set<Integer> processOf(int node) {
    Map<Integer, Integer> firsts = new TreeMap<>();
    for (NodeHealth report : byAddress.values()) {
      firsts.put(
          report.getNode(), report.getProcess() == 0 ? report.getNode() : report.getProcess());
    }
    int first = firsts.computeIfAbsent(node, silent -> silent);
    firsts.values().removeIf(each -> each != first);
    return firsts.keySet();
  }

  /** The reports by node id. */
  public SortedMap<Integer, NodeHealth> byNode() {
    SortedMap<Integer, NodeHealth> reports = new TreeMap<>();
    byAddress.values().forEach(report -> reports.put(report.getNode(), report));
    return reports;
  }
}
