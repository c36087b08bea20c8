package io.flotilla.bench.stats;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A warm-up ends when the rate has stopped changing. */
final class SteadyTest {
  /** Transfers a second that new servers made, in steps of eight seconds. */
  private static final double[] COLD = {147, 246, 400, 968, 820, 1372, 1638, 1690, 1734, 1766};

  @Test
  void aConstantRateIsSteadyAfterSixSteps() {
    assertThat(Steady.isReached(Collections.nCopies(5, 100.0))).isFalse();
    assertThat(Steady.isReached(Collections.nCopies(6, 100.0))).isTrue();
  }

  @Test
  void aRateThatCreepsUpOrFallsOrIsZeroIsNotSteady() {
    assertThat(Steady.isReached(List.of(100.0, 101.0, 102.0, 103.0, 104.0, 105.0))).isFalse();
    assertThat(Steady.isReached(List.of(100.0, 95.0, 90.0, 85.0, 80.0, 75.0))).isFalse();
    assertThat(Steady.isReached(Collections.nCopies(6, 0.0))).isFalse();
  }

  @Test
  void aPauseOfTheCompilersSeldomEndsANoisyWarmUp() {
    int early = 0;
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Double> rates = new ArrayList<>();
      while (!Steady.isReached(rates)) {
        double rate = COLD[Math.min(rates.size() / 4, COLD.length - 1)];
        rates.add(rate * random.nextGaussian(1, 0.1));
        assertThat(2 * rates.size()).as("seconds").isLessThan(300);
      }
      early += 2 * rates.size() < 56 ? 1 : 0;
    }
    assertThat(early).isLessThan(10);
  }
}
