package io.flotilla.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A ratio says no more than its interval allows. */
final class RatioTest {
  @Test
  void theWordsFollowTheInterval() {
    assertThat(new Ratio(1.01, 0.97, 1.05)).hasToString("the same (0.970 to 1.05)");
    assertThat(new Ratio(1.05, 1.02, 1.08)).hasToString("1.05 (1.02 to 1.08)");
    assertThat(new Ratio(1.0, 0.85, 1.18)).hasToString("1.00 (0.850 to 1.18)");
    assertThat(new Ratio(1.0, 0.8, 1.25)).hasToString("too noisy (0.800 to 1.25)");
    assertThat(new Ratio(8, 5, 12.8)).hasToString("too noisy (5.00 to 12.8)");
    assertThat(new Ratio(0.002, 0.0019, 0.0021)).hasToString("0.00200 (0.00190 to 0.00210)");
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
