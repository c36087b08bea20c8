package io.flotilla.shardctrler.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardctrler.planner.NodeFacts.Health;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shrinks from five replicas to three. Each letter is a node in that zone. */
final class ReplicaRemovalTest {
  private final ModelCluster cluster = new ModelCluster(1);

  @ParameterizedTest
  @ValueSource(strings = {"aabbc", "aabbcc", "abcde", "aaabbbccc"})
  void shrinkKeepsThreeZonesAtAllTimes(String zones) {
    shrink(zones);

    assertThat(cluster.converge())
        .noneMatch(step -> step.cause() == PlacementStep.Cause.SHARED_DOMAIN);

    assertThat(cluster.groups.values())
        .allSatisfy(group ->
            assertThat(group.nodes)
                .hasSize(3)
                .extracting(node -> zones.charAt(node - 1))
                .doesNotHaveDuplicates());
  }

  @Test
  void shrinkWaitsForTheOnlyNodeOfAZoneUntilItIsDrained() {
    shrink("aabbc");
    cluster.machines.get(5).health = Health.SILENT;

    assertThat(cluster.converge()).isEmpty();
    assertThat(Warnings.of(cluster.facts(), true))
        .anyMatch(line -> line.contains("while another is down"));

    cluster.machines.get(5).isDrained = true;
    cluster.converge();
    assertThat(cluster.groups.values())
        .allMatch(group -> group.nodes.size() == 3 && !group.nodes.contains(5));
  }

  @Test
  void shrinkKeepsTheFitReplicas() {
    shrink("abcde");
    cluster.machines.get(1).isUnfit = true;
    cluster.groups.values().forEach(group -> group.lagging.add(2));

    assertThat(cluster.converge())
        .filteredOn(step -> step.cause() == PlacementStep.Cause.SURPLUS)
        .extracting(PlacementStep::from)
        .containsOnly(1, 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void shrinkRemovesADeadReplicaThenALaggingOneAndKeepsThoseThatCrash(int dead) {
    int lagging = dead % 3 + 1;
    shrink("abcde");
    cluster.machines.get(dead).health = Health.SILENT;
    cluster.groups.values().forEach(group -> group.lagging.add(lagging));
    cluster.machines.get(4).isUnfit = true;
    cluster.machines.get(5).isUnfit = true;

    cluster.converge();

    assertThat(cluster.groups.values())
        .allSatisfy(group -> assertThat(group.nodes).hasSize(3).doesNotContain(dead, lagging));
  }

  @Test
  void shrinkRemovesNoWorkingReplicaBesideADeadOneThatMustStay() {
    shrink("aabbc");
    cluster.machines.get(5).health = Health.SILENT;
    cluster.machines.get(1).isUnfit = true;

    assertThat(cluster.converge()).noneMatch(step -> step.cause() == PlacementStep.Cause.SURPLUS);
  }

  @Test
  void shrinkSparesAGroupThatWasPlacedByHand() {
    shrink("abcde");
    cluster.groups.get(1).isManual = true;

    cluster.converge();

    assertThat(cluster.groups.get(1).nodes).hasSize(5);
    assertThat(Warnings.of(cluster.facts(), true)).anyMatch(line -> line.contains("by hand"));
  }

  @Test
  void shrinkLeavesTheControllerOnTheFirstNodes() {
    ModelCluster.Group controller = new ModelCluster.Group();
    controller.nodes.addAll(List.of(1, 2, 3, 4, 5));
    controller.leader = 1;
    shrink("abcde");
    cluster.groups.put(0, controller);

    cluster.converge();

    assertThat(controller.nodes).containsExactlyInAnyOrder(1, 2, 3);
  }

  private void shrink(String zones) {
    cluster.replicas = 5;
    for (int node = 0; node < zones.length(); node++) {
      cluster.add(zones.substring(node, node + 1), "h" + node);
    }
    cluster.converge();
    cluster.replicas = 3;
    cluster.isShrinking = true;
  }
}
