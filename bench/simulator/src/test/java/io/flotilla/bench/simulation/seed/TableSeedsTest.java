package io.flotilla.bench.simulation.seed;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.simulation.fault.FaultKind;
import io.flotilla.bench.simulation.mix.Exclusions;
import io.flotilla.bench.simulation.mix.Feature;
import io.flotilla.bench.simulation.mix.Mix;
import io.flotilla.bench.simulation.mix.features.Activities;
import io.flotilla.bench.simulation.mix.library.Tables;
import io.flotilla.sim.Simulation;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The first seeds that have {@link Tables}, with their faults and moves but no other feature or
 * scene.
 */
@Tag("seeds")
final class TableSeedsTest {
  private static final int SEEDS = 4;

  @Test
  void queriesMatchTheModelThroughBuildsAndDrops() {
    Exclusions others = Exclusions.NONE.clients(1);
    for (Feature feature : Feature.values()) {
      others = feature == Feature.TABLES ? others : others.without(feature);
    }
    for (FaultKind ending : EnumSet.range(FaultKind.STARVED_MAJORITY, FaultKind.SIDE_SCENES)) {
      others = others.without(ending);
    }
    Map<String, Long> reached = new TreeMap<>();
    for (long seed = 1, runs = 0; runs < SEEDS; seed++) {
      if (!Activities.drawn(new Simulation(seed), Mix.DRAWN, others).isEmpty()) {
        SeedResult result = SeedRun.of(Mix.DRAWN, seed, others, Optional.empty());
        assertThat(result.failure()).as("seed %d", seed).isEmpty();
        Tables.SITUATIONS.forEach(
            each -> reached.merge(each, result.coverage().get(each), Long::sum));
        runs++;
      }
    }

    assertThat(reached)
        .allSatisfy((situation, times) -> assertThat(times).as(situation).isPositive());
  }
}
