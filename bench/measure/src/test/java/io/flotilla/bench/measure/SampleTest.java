package io.flotilla.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A ratio is shown only where the rounds of two figures are apart. */
final class SampleTest {
  @Test
  void roundsThatOverlapShowNoDifferenceHoweverFarTheirMediansAreApart() {
    Sample low = Sample.of(10.0, 21.0, 11.0);
    Sample high = Sample.of(30.0, 20.0, 31.0);
    assertThat(high.over(low)).isEqualTo("no measurable difference");
    assertThat(low.over(high)).isEqualTo("no measurable difference");
  }

  @Test
  void roundsThatAreApartShowTheRatioOfTheirMedians() {
    Sample low = Sample.of(101.0, 99.0, 100.0);
    Sample high = Sample.of(105.0, 102.0, 200.0);
    assertThat(high.over(low)).isEqualTo(1.05);
    assertThat(low.over(high)).isEqualTo(100.0 / 105);
  }

  @Test
  void oneDisturbedRoundAmongManyHidesNoDifferenceButTwoDo() {
    Sample high = Sample.of(20.0, 20.0, 20.0);
    assertThat(high.over(Sample.of(10.0, 10.0, 10.0, 10.0, 10.0, 10.0, 25.0))).isEqualTo(2.0);
    assertThat(high.over(Sample.of(10.0, 10.0, 10.0, 10.0, 10.0, 25.0, 25.0)))
        .isEqualTo(Sample.NO_DIFFERENCE);
  }

  @Test
  void aFigureWithoutRoundsIsUndefinedAndNotEqual() {
    assertThat(Text.of(Sample.of().over(Sample.of(1.0)))).isEqualTo("n/a");
    assertThat(Text.of(Sample.of(1.0).over(Sample.of()))).isEqualTo("n/a");
  }
}
