package io.flotilla.raft.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.internal.v1.FitnessReport;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.internal.v1.ReplicaStatus;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What holds for every row of the table. */
final class ConditionTest {
  @Test
  void healthyNodeHasNoCondition() {
    assertThat(Condition.values()).noneMatch(each -> each.isIn(NodeHealth.getDefaultInstance()));
  }

  @ParameterizedTest
  @EnumSource
  void textsTakeTheDetailsOfTheirRow(Condition condition) {
    NodeHealth node = example(condition);
    assertThat(condition.isIn(node)).isTrue();

    HealthLine line = condition.line();
    for (String text : List.of(line.text(), condition.signals().began())) {
      assertThat(condition.fill(text, node)).matches(text.isEmpty() ? "" : ".*node 7.*");
    }
    assertThat(condition.fill(line.remedy(), node).isEmpty()).isEqualTo(line.text().isEmpty());
    String ended = condition.signals().ended();
    assertThat(condition.fill(ended, NodeHealth.newBuilder().setNode(7).build()))
        .matches(ended.isEmpty() ? "" : ".*node 7.*");
  }

  @ParameterizedTest
  @EnumSource
  void controllerComesToTheVerdictOfAHealthCheck(Condition condition) {
    NodeHealth node = example(condition);
    NodeHealth surveyed =
        NodeHealth.newBuilder()
            .setFitness(node.getFitness())
            .setDiskFull(node.getDiskFull())
            .build();

    assertThat(Condition.verdictOf(surveyed)).isEqualTo(Condition.verdictOf(node));
  }

  private static NodeHealth example(Condition condition) {
    NodeHealth.Builder node = NodeHealth.newBuilder().setNode(7);
    FitnessReport.Builder fitness = FitnessReport.newBuilder();
    NodeHealth.Builder example =
        switch (condition) {
          case DAMAGED -> node.setDamagedRecently(true);
          case EARLIER_DAMAGE -> node.setDamages(1);
          case FAILING_REPLICAS -> node.setReplicasFailing(true);
          case FAILING_CHECKPOINTS -> node.setFitness(fitness.setCheckpointsFailing(true));
          case CRASHES -> node.setFitness(fitness.setUnplannedRestarts(3));
          case NOT_READY -> node.setNotReady("stopping");
          case FULL_DISK -> node.setDiskFull(true);
          case REFUSING_DISK -> node.setDiskFull(true).setHeadroomBytes(1);
          case NO_SPACE -> node.setNoSpace("node 7 is 100% full");
          case LITTLE_SPACE -> node.setDiskSizeBytes(100).setDiskAvailableBytes(14);
          case NO_SPACE_FOR_SNAPSHOT ->
              node.addReplicas(ReplicaStatus.newBuilder().setStalled("node 7 lacks 1 MiB"));
          case CLOCK_JUMP -> node.setClockStepMs(1);
          case CLOCK_BEHIND -> node.setTimeAheadMs(1);
          case STALLED_LOG -> node.setFitness(fitness.setLogStalled(true));
          case SLOW_DISK -> node.setDiskSlow(true);
          case SLOW_LINK -> node.setLinkSlow(true);
          case CLOSED_PORT -> node.setFitness(fitness.setPortClosed(true));
          case FULL_PORT -> node.setPortFull("the client port is full");
          case START_FAULT -> node.setStartFault("its key is missing");
        };
    return example.build();
  }
}
