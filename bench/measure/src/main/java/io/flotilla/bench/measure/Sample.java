package io.flotilla.bench.measure;

import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The values that one figure had in its rounds, in ascending order. It has none if they all failed.
 */
record Sample(List<Double> values) {
  static final String NO_DIFFERENCE = "no measurable difference";

  Sample {
    values = values.stream().sorted().toList();
  }

  static Sample of(Double... values) {
    return new Sample(List.of(values));
  }

  static <T> Sample of(List<T> rounds, ToDoubleFunction<T> figure) {
    return new Sample(rounds.stream().map(figure::applyAsDouble).toList());
  }

  double median() {
    return (at((values.size() - 1) / 2) + at(values.size() / 2)) / 2;
  }

  double lowest() {
    return at(0);
  }

  double highest() {
    return at(values.size() - 1);
  }

  /** The ratio of the medians as a cell of a table, unless the rounds overlap. */
  Object over(Sample other) {
    boolean overlap = low() <= other.high() && other.low() <= high();
    return overlap ? NO_DIFFERENCE : (Object) (median() / other.median());
  }

  private double low() {
    return at(outliers());
  }

  private double high() {
    return at(values.size() - 1 - outliers());
  }

  /**
   * So many values at each end do not count for the overlap. Otherwise more rounds would hide more
   * differences, because one of them is always disturbed.
   */
  private int outliers() {
    return Math.max(0, values.size() - 3) / 4;
  }

  private double at(int place) {
    return values.isEmpty() ? Double.NaN : values.get(place);
  }
}
