package io.flotilla.bench.drill.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TrendTest {
  @Test
  void sawtoothPassesAtEveryPeriodUpToHalfTheRunAndEveryPhase() {
    for (int period : IntStream.rangeClosed(2, 60).toArray()) {
      for (int phase : IntStream.range(0, period).toArray()) {
        assertThat(trend(120, round -> 100 + 10 * ((round + phase) % period)).leaks())
            .as("period %d, phase %d", period, phase)
            .isEmpty();
      }
    }
  }

  @Test
  void cacheThatFillsAndSingleJumpPass() {
    assertThat(trend(120, round -> Math.min(round, 55) * 10).leaks()).isEmpty();
    assertThat(trend(120, round -> round < 80 ? 100 : 500).leaks()).isEmpty();
  }

  @Test
  void smallLeakUnderALargeSawtoothFailsAndNamesItsNode() {
    assertThat(trend(120, round -> 100 + round * 0.2 + 50 * (round % 10)).leaks())
        .singleElement()
        .asString()
        .startsWith("node 2 uses more and more heap: at least 106, 112 and 118 MiB");
  }

  @Test
  void shortRunIsNotJudged() {
    assertThat(trend(11, round -> round * 100).canBeJudged()).isFalse();
    assertThat(trend(11, round -> round * 100).leaks()).isEmpty();
    assertThat(trend(12, round -> round * 100).leaks()).hasSize(1);
  }

  private static Trend trend(int rounds, IntToDoubleFunction use) {
    List<Double> values = IntStream.range(0, rounds).mapToDouble(use).boxed().toList();
    return new Trend(
        "Heap", "MiB", 4, new TreeMap<>(Map.of(1, Collections.nCopies(rounds, 50.0), 2, values)));
  }
}
