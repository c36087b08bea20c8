package io.flotilla.deploy.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.health.ClusterHealth;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.internal.v1.FitnessReport;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.internal.v1.ReplicaStatus;
import io.flotilla.internal.v1.Topology;
import io.flotilla.sim.plan.Faults;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A drill judges a voter alike before its first step and after each one. */
final class SurveyTest {
  private static final List<Integer> NODES = List.of(1, 2, 3);

  @Test
  void halfBrokenNodeIsAFinding() {
    assertThat(findings(FitnessReport.newBuilder().setLogStalled(true)))
        .containsExactly("node 3 has a disk that hangs or crawls");
    assertThat(findings(FitnessReport.newBuilder().setPortClosed(true)))
        .containsExactly("node 3 has a client port that no other node reaches");
    assertThat(findings(FitnessReport.newBuilder().setCheckpointsFailing(true)))
        .containsExactly("node 3 cannot write checkpoints");
  }

  @Test
  void crashesAreNoFindingBecauseTheDrillCausesThem() {
    assertThat(findings(FitnessReport.newBuilder().setUnplannedRestarts(3))).isEmpty();
  }

  private static List<String> findings(FitnessReport.Builder ofThird) {
    Map<String, NodeHealth> byAddress = new TreeMap<>();
    for (int node : NODES) {
      byAddress.put(
          "n" + node,
          NodeHealth.newBuilder()
              .setNode(node)
              .setCluster("c")
              .setFitness(node == 3 ? ofThird : FitnessReport.newBuilder())
              .setTopology(
                  Topology.newBuilder()
                      .addGroups(Topology.Group.newBuilder().addAllReplicas(NODES)))
              .addReplicas(
                  ReplicaStatus.newBuilder().setReplica(node).setLeader(node == 1).setLeaderNode(1))
              .build());
    }
    NodeReports reports = new NodeReports(byAddress);
    List<String> found =
        new Survey(NODES, reports, Map.of())
            .findings(new Faults(node -> node)).stream().map(Survey.Finding::text).toList();
    assertThat(new ClusterHealth(reports).isWeakened()).isEqualTo(!found.isEmpty());
    return found;
  }
}
