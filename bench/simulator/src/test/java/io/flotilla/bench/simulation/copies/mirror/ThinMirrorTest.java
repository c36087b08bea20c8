package io.flotilla.bench.simulation.copies.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.simulation.cluster.ClusterConfig;
import io.flotilla.client.Range;
import io.flotilla.client.handoff.Futures;
import io.flotilla.sim.ThinLink;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A mirror at one of two sites, which a link of 2 Mbit/s, or a tenth of that, and 80 ms joins. */
@Tag("slow")
final class ThinMirrorTest extends TwoSites {
  private static final int ROWS = 1_500;
  private static final String VALUE = "v".repeat(1_000);

  @Override
  ClusterConfig shapeOfEast() {
    return ClusterConfig.smallest().with(3, 3);
  }

  @ParameterizedTest
  @CsvSource({"250000, false", "25000, false", "250000, true", "25000, true"})
  void theFirstCopyCrossesOnce(long rate, boolean isAtPrimary) {
    await(
        Futures.all(
            IntStream.range(0, ROWS)
                .mapToObj(i -> east.operator().put("doc/" + i, VALUE))
                .toList()));
    ThinLink link =
        simulation
            .network()
            .thinLink(
                machine -> machine.name().contains("mirror"),
                (isAtPrimary ? west : east).machines()::contains,
                rate,
                80_000_000);
    commands.useDefaultDeadline();
    long data = (long) ROWS * VALUE.length();

    commands.mirror(Duration.ofSeconds(5), this);

    assertThat(simulation.runUntil(() -> cuts > 0, (2 * data / rate + 5) * SECOND)).isTrue();
    assertThat(warnings).isEmpty();
    assertThat(link.bytes()).isBetween(data, data * 13 / 10);
    assertThat(await(west.operator().count(Range.all()))).isEqualTo(ROWS);
  }
}
