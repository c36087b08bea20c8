package io.flotilla.bench.stats;

import static org.assertj.core.api.Assertions.assertThat;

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

    assertThat(ratio).hasToString("2.00 (1.72 to 2.33)");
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
