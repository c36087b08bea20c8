package io.flotilla.shardctrler.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardctrler.planner.NodeFacts.Health;
import io.flotilla.shardctrler.planner.PlacementStep.Cause;
import io.flotilla.shardctrler.state.FailureDomain;
import io.flotilla.shardctrler.state.FollowLoad;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nodes 1 to 3 are in the zones a, b and c, and only a repair may take a group out of one. */
final class KeptTolerancesTest {
  private final ModelCluster cluster = new ModelCluster(1);

  @BeforeEach
  void spread() {
    cluster.add("a", "h1");
    cluster.add("b", "h2");
    cluster.add("c", "h3");
    cluster.converge();
  }

  @Test
  void noGroupIsCreatedWithoutAZoneWhoseNodeTakesNothingForNow() {
    cluster.machines.get(3).backoff = "did not keep a leadership";
    cluster.add("a", "h4");
    cluster.add("b", "h5");
    assertThat(causes()).contains(Cause.REPLICA_COUNT).doesNotContain(Cause.FEW_GROUPS);

    cluster.machines.get(3).backoff = "";
    assertThat(causes()).contains(Cause.FEW_GROUPS);
    assertThat(cluster.groups.values()).allMatch(group -> group.nodes.contains(3));
  }

  @Test
  void anUnfitNodeGetsNoNewGroupEvenInAZoneOfItsOwn() {
    cluster.add("d", "h4").isUnfit = true;
    cluster.add("a", "h5");

    assertThat(causes()).contains(Cause.FEW_GROUPS);
    assertThat(cluster.replicasOn(4)).isZero();
  }

  @Test
  void aDrainWaitsForTheSilentNodeOfItsZoneUntilThatIsDrainedToo() {
    cluster.add("a", "h4");
    cluster.converge();
    cluster.add("c", "h5").health = Health.LOST;
    cluster.machines.get(3).isDrained = true;

    assertThat(causes()).doesNotContain(Cause.DRAIN);
    assertThat(Warnings.ofDrain(cluster.facts(), List.of(3), false))
        .singleElement()
        .asString()
        .contains("no other node can take its replicas");

    cluster.machines.get(5).isDrained = true;
    cluster.converge();
    assertThat(cluster.replicasOn(3)).isZero();
  }

  @Test
  void theReplicasOfADeadNodeWaitForNoZone() {
    cluster.add("a", "h4");
    cluster.converge();
    cluster.add("c", "h5").health = Health.SILENT;
    cluster.machines.get(3).isDrained = true;
    cluster.machines.get(3).health = Health.SILENT;

    cluster.converge();
    assertThat(cluster.replicasOn(3)).isZero();
  }

  @Test
  void noShardMovesIntoAGroupInFewerZones() {
    ModelCluster.Machine fourth = cluster.add("a", "h4");
    cluster.converge();
    cluster.groups.get(2).nodes.clear();
    cluster.groups.get(2).nodes.addAll(List.of(1, 2, 4));
    cluster.machines.get(3).backoff = "did not keep a leadership";
    cluster.machines.values().forEach(machine -> machine.diskBytes = 1L << 50);
    assertThat(stepsForALargeFirstGroup()).isEmpty();

    fourth.domain = new FailureDomain("d", "h4");
    assertThat(stepsForALargeFirstGroup()).anyMatch(step -> step.cause() == Cause.SHARD_BYTES);
  }

  /** The model moves no shards, so it gets them only for one plan. */
  private List<PlacementStep> stepsForALargeFirstGroup() {
    cluster.converge();
    LoadFacts idle = cluster.load;
    List<Integer> owners = Collections.nCopies(8, 1);
    IntStream.range(0, 8).forEach(shard -> cluster.shardBytes.put(shard, 1L << 30));
    cluster.load =
        new LoadFacts(owners, owners, Set.of(), FollowLoad.ALL, 1, idle.recent(), idle.lasting());
    List<PlacementStep> steps = Planner.plan(cluster.facts()).steps();
    cluster.load = idle;
    return steps;
  }

  private List<Cause> causes() {
    return cluster.converge().stream().map(PlacementStep::cause).toList();
  }
}
