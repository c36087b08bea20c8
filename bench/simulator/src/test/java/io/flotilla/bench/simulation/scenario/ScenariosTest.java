package io.flotilla.bench.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.simulation.seed.Failure;
import io.flotilla.bench.simulation.seed.ScenarioRun;
import io.flotilla.bench.simulation.seed.SeedResult;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every scenario holds, whatever the seed decides. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("seeds")
final class ScenariosTest {
  @ParameterizedTest(name = "{0}, seed {1}")
  @MethodSource("scenarios")
  void scenarioHolds(String name, long seed) {
    SeedResult result = ScenarioRun.of(Scenarios.find(name).orElseThrow(), seed, Optional.empty());

    assertThat(result.failure().map(Failure::text)).isEmpty();
    assertThat(result.operations()).isPositive();
  }

  static Stream<Arguments> scenarios() {
    return Scenarios.all().stream()
        .flatMap(
            scenario ->
                LongStream.rangeClosed(1, scenario.seeds())
                    .mapToObj(seed -> Arguments.of(scenario.name(), seed)));
  }
}
