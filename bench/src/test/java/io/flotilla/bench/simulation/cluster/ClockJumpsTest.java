package io.flotilla.bench.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.PutOptions;
import io.flotilla.sim.Simulation;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys end on time although clocks jump. */
final class ClockJumpsTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  private final Scene scene = new Scene(new Simulation(1), 3);
  private FlotillaClient client;

  @BeforeEach
  void begin() {
    scene.begin();
    client = scene.operator();
  }

  @ParameterizedTest(name = "monotonic clock by {0} ms, wall clock by {1} ms")
  @CsvSource({"4000, 0", "4000, 4000", "0, 4000", "0, -4000", "140, 0"})
  void leadersJumpEndsAKeyNeitherEarlyNorLate(long monotonicMillis, long wallMillis) {
    put("k", Duration.ofMillis(500));
    scene.pass(350 * MILLI);

    ClusterNode leader = scene.cluster().nodes().get(scene.leader(1).orElseThrow() - 1);
    leader.process().clockJump(monotonicMillis * MILLI);
    leader.skewWallClock(wallMillis);

    scene.pass(50 * MILLI);
    assertThat(exists("k")).isTrue();
    scene.pass(200 * MILLI);
    assertThat(exists("k")).isFalse();
  }

  private void put(String key, Duration ttl) {
    scene.await(client.put(key, "v", PutOptions.ttl(ttl)));
  }

  private boolean exists(String key) {
    return scene.await(client.get(key)).isPresent();
  }
}
