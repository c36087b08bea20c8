package io.flotilla.bench.simulation.copies.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.FeatureLevel;
import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.bench.simulation.cluster.SimCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster below the level of roles cannot fence its old primary. */
@Tag("slow")
final class OldLevelPromotionTest extends TwoSites {
  @Test
  void aPromotionBelowTheLevelOfRolesWarns() {
    SimCluster old = new SimCluster(simulation, shape(2), "old-");
    ClusterNode node = old.nodes().get(0);
    node.configure(config -> config.withFeatureLevel(FeatureLevel.FOURTH));
    node.process().crash(false);
    node.restart();
    old.bootstrap();
    old.awaitLevel(FeatureLevel.FOURTH);
    mirrorAndUndo(east, old);
    awaitCuts();

    await(promote(old, false).end());

    assertThat(warnings).anyMatch(line -> line.contains("cannot demote the old primary"));
    assertThat(isOpen(east)).isTrue();
  }
}
