package io.flotilla.deploy.health;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.client.reserve.ClusterStanding;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.internal.v1.Topology;
import io.flotilla.raft.fitness.HealthRound;
import io.flotilla.shardctrler.state.OtherSites;
import io.flotilla.v1.ReservationResponse;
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
    Map<String, String> strangers)
    implements HealthRound {
  public NodeReports(Map<String, NodeHealth> byAddress) {
    this(byAddress, Map.of());
  }

  public NodeReports(Map<String, NodeHealth> byAddress, Map<String, String> tlsFailures) {
    this(byAddress, tlsFailures, Map.of());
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

  /** The tolerances that the cluster has lost, by the newest replica of the controller. */
  List<Topology.LostTolerance> lostTolerances() {
    return byAddress.values().stream()
        .map(NodeHealth::getTopology)
        .filter(Topology::hasTolerances)
        .max(AGE)
        .map(newest -> newest.getTolerances().getLostList())
        .orElse(List.of());
  }

  /** The standing that shard 0's leader and the controller's replicas report. */
  ClusterStanding standing() {
    ReservationResponse first =
        byAddress.values().stream()
            .map(NodeReports::reservationIn)
            .max(Comparator.comparingLong(ReservationResponse::getWriter))
            .orElse(ReservationResponse.getDefaultInstance());
    return ClusterStanding.of(first, sites().orElse(List.of()));
  }

  private static ReservationResponse reservationIn(NodeHealth report) {
    try {
      return ReservationResponse.parseFrom(report.getReservation());
    } catch (InvalidProtocolBufferException damaged) {
      return ReservationResponse.getDefaultInstance();
    }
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

  @Override
  public SortedMap<Integer, NodeHealth> byNode() {
    SortedMap<Integer, NodeHealth> reports = new TreeMap<>();
    byAddress.values().forEach(report -> reports.put(report.getNode(), report));
    return reports;
  }
}
