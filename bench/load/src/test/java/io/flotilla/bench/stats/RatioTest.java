package io.flotilla.bench.stats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.common.math.Stats;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A ratio says no more than its interval allows. */
final class RatioTest {
  @Test
  void aRatioIsPrintedWithItsIntervalHoweverWide() {
    assertThat(new Ratio(1.01, 0.97, 1.05)).hasToString("1.01 (0.970 to 1.05)");
    assertThat(new Ratio(1.05, 1.02, 1.08)).hasToString("1.05 (1.02 to 1.08)");
    assertThat(new Ratio(1.0, 0.85, 1.18)).hasToString("1.00 (0.850 to 1.18)");
    assertThat(new Ratio(1.0, 0.8, 1.25)).hasToString("1.00 (0.800 to 1.25)");
    assertThat(new Ratio(8, 5, 12.8)).hasToString("8.00 (5.00 to 12.8)");
    assertThat(new Ratio(0.002, 0.0019, 0.0021)).hasToString("0.00200 (0.00190 to 0.00210)");
  }

  @Test
  void theIntervalIsStudents() {
    // The standard error is 0.1 / sqrt(5), and the tables give 3.365 for five degrees of freedom.
    Ratio ratio = Ratio.of(new double[] {9, 11, 9, 11, 9, 11}, new double[] {5, 5, 5, 5, 5, 5});

    assertThat(ratio).hasToString("2.00 (1.72 to 2.32)");
  }

  @Test
  void quantilesAreThoseOfTheTables() {
    assertThat(Student.quantile(1, 0.05)).isCloseTo(12.706, within(0.001));
    assertThat(Student.quantile(4, 0.05)).isCloseTo(2.776, within(0.001));
    assertThat(Student.quantile(29, 0.01)).isCloseTo(2.756, within(0.001));
  }

  @Test
  void theIntervalAgainstSeveralBaselinesHoldsHoweverMuchRunsDiffer() {
    for (int baselines : new int[] {2, 3, 5, 10}) {
      for (double deviation : new double[] {0.02, 0.05, 0.1, 0.25}) {
        assertThat(percentHeld(baselines, deviation))
            .as("%d baselines that deviate by %s", baselines, deviation)
            .isGreaterThanOrEqualTo(93);
      }
    }
  }

  @Test
  void theIntervalAgainstOneBaselineHoldsForTheDeviationThatItAssumes() {
    assertThat(percentHeld(1, 0.02)).isGreaterThanOrEqualTo(93);
  }

  @Test
  void theIntervalAgainstNoisyBaselinesIsNoWiderThanItMustBe() {
    assertThat(percentHeld(5, 0.1)).isLessThan(97);
  }

  /** How often the interval of equal servers holds 1. */
  private static double percentHeld(int baselines, double deviation) {
    SplittableRandom random = new SplittableRandom(1);
    int comparisons = 2_000;
    int held = 0;
    for (int i = 0; i < comparisons; i++) {
      List<Stats> earlier = Stream.generate(() -> run(random, deviation)).limit(baselines).toList();
      held += Ratio.ofRuns(run(random, deviation), earlier).holds(1) ? 1 : 0;
    }
    return 100.0 * held / comparisons;
  }

  private static Stats run(SplittableRandom random, double deviation) {
    double level = Math.exp(random.nextGaussian(0, deviation));
    return Stats.of(DoubleStream.generate(() -> level * random.nextGaussian(1, 0.01)).limit(6));
  }

  @Test
  void aSpeedThatChangesForBothSidesWidensNothing() {
    Ratio ratio = Ratio.of(new double[] {20, 60, 10, 80}, new double[] {10, 30, 5, 40});

    assertThat(ratio).hasToString("2.00 (2.00 to 2.00)");
  }

  @Test
  void aFigureThatWasMeasuredOnceOrNotAtAllIsNotCompared() {
    assertThat(Ratio.of(new double[] {2}, new double[] {1})).hasToString("n/a");
    assertThat(Ratio.of(new double[] {2, 2, 2}, new double[] {})).hasToString("n/a");
    assertThat(Ratio.of(new double[] {}, new double[] {})).hasToString("n/a");
  }
}
