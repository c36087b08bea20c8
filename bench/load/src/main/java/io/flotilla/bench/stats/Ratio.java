package io.flotilla.bench.stats;

import com.google.common.math.Stats;

/** One figure divided by another, with an interval that holds the true ratio in 95 of 100 cases. */
public record Ratio(double value, double low, double high) {
  public static final Ratio UNKNOWN = new Ratio(Double.NaN, Double.NaN, Double.NaN);

  private static final int PAIRS_MIN = 3;

  /** An interval is narrow if its upper end is at most this multiple of its lower end. */
  private static final double NARROW = 1.1;

  /**
   * The ratio of the means of paired values. Its interval is Student's, of the differences within
   * the pairs, so a change of speed that hits both values of a pair does not widen it. A mean of
   * the pairs' own ratios would give a stalled turn too much weight.
   */
  public static Ratio of(double[] above, double[] below) {
    if (above.length != below.length || above.length < PAIRS_MIN) {
      return UNKNOWN;
    }
    double top = Stats.of(above).mean();
    double bottom = Stats.of(below).mean();
    double[] differences = new double[above.length];
    for (int pair = 0; pair < above.length; pair++) {
      differences[pair] = above[pair] / top - below[pair] / bottom;
    }
    return around(top / bottom, Student.margin(Stats.of(differences)));
  }

  private static Ratio around(double value, double margin) {
    return new Ratio(value, value / Math.exp(margin), value * Math.exp(margin));
  }

  /** Turns a ratio of times into one of speeds. */
  public Ratio inverse() {
    return new Ratio(1 / value, 1 / high, 1 / low);
  }

  public boolean isNarrow() {
    return high <= low * NARROW;
  }

  public boolean holds(double ratio) {
    return low <= ratio && ratio <= high;
  }

  @Override
  public String toString() {
    if (!Double.isFinite(high / low)) {
      return Digits.of(Double.NaN);
    }
    return Digits.of(value) + " (" + Digits.of(low) + " to " + Digits.of(high) + ")";
  }
}
