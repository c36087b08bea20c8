package io.flotilla.bench.simulation.cluster;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.internal.v1.Topology;
import io.flotilla.raft.fitness.GroupHealth;
import io.flotilla.raft.fitness.StandIn;
import io.flotilla.raft.host.ReplicaReports;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Collects the nodes' reports and the server's verdicts on them, as the commands do. The operator
 * reaches every node that runs, and readiness is not asked, so it agrees at least as often as they.
 */
public final class HealthRounds {
  private final SimCluster cluster;

  public HealthRounds(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** The verdicts on the controller, and then on the data groups. */
  public List<GroupHealth> groups() {
    return GroupHealth.of(expectedGroups(), reports());
  }

  /**
   * The answer of {@code ctl may-stop}.
   *
   * @param pause lets so many nanoseconds pass
   */
  public boolean mayStop(int node, LongConsumer pause) {
    Map<Integer, Long> committed = new TreeMap<>();
    groups().forEach(group -> committed.put(group.gid(), group.commit()));
    Map<Integer, NodeHealth> reports;
    int rounds = 1;
    do {
      pause.accept(StandIn.PAUSE.toNanos());
      reports = reports();
    } while (StandIn.needsAnotherRound(++rounds, reports.values()));
    return GroupHealth.of(expectedGroups(), reports).stream()
        .noneMatch(
            group ->
                group.needs(
                    Collections.singleton(node),
                    committed.getOrDefault(group.gid(), group.commit())));
  }

  private Map<Integer, NodeHealth> reports() {
    Map<Integer, NodeHealth> reports = new TreeMap<>();
    for (ClusterNode node : cluster.nodes()) {
      node.host()
          .filter(host -> !host.isLatched())
          .ifPresent(host -> reports.put(node.id(), ReplicaReports.health(host).build()));
    }
    return reports;
  }

  /** Their replicas report who votes. */
  private List<Topology.Group> expectedGroups() {
    List<Topology.Group> expected = new ArrayList<>();
    long controller = cluster.nodes().get(0).controllerGroup().incarnation();
    expected.add(Topology.Group.newBuilder().setIncarnation(controller).build());
    for (GroupMembers group : cluster.knownMap().orElseThrow().groups().values()) {
      expected.add(
          Topology.Group.newBuilder()
              .setGid(group.gid())
              .setIncarnation(group.incarnation())
              .build());
    }
    return expected;
  }
}
