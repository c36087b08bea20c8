package io.flotilla.bench.measure;

import org.openjdk.jmh.util.ListStatistics;

/** One figure divided by another, with an interval that holds the true ratio in 95 of 100 cases. */
record Ratio(double value, double low, double high) {
  static final Ratio UNKNOWN = new Ratio(Double.NaN, Double.NaN, Double.NaN);

  /**
   * More than the promised 95 %. A comparison stops when its turns happen to agree, and
   * neighbouring turns share some of their noise. Both make an interval too short.
   */
  private static final double CONFIDENCE = 0.98;

  /** An interval is narrow if its upper end is at most this multiple of its lower end. */
  private static final double NARROW = 1.1;

  private static final double WIDE = 2;

  /** An interval around 1 does not even say which figure is larger, so it is wide sooner. */
  private static final double WIDE_AROUND_ONE = 1.5;

  private static final double SAME_MIN = 0.9;
  private static final double SAME_MAX = 1.1;

  /**
   * The ratio of the means of paired values. Its interval is Student's, of the differences within
   * the pairs, so a change of speed that hits both values of a pair does not widen it. A mean of
   * the pairs' own ratios would give a stalled turn too much weight.
   */
  static Ratio of(double[] above, double[] below) {
    if (above.length != below.length) {
      return UNKNOWN;
    }
    double top = new ListStatistics(above).getMean();
    double bottom = new ListStatistics(below).getMean();
    ListStatistics differences = new ListStatistics();
    for (int pair = 0; pair < above.length; pair++) {
      differences.addValue(above[pair] / top - below[pair] / bottom);
    }
    double margin = Math.exp(differences.getMeanErrorAt(CONFIDENCE));
    return new Ratio(top / bottom, top / bottom / margin, top / bottom * margin);
  }

  boolean isNarrow() {
    return high <= low * NARROW;
  }

  boolean holds(double ratio) {
    return low <= ratio && ratio <= high;
  }

  @Override
  public String toString() {
    if (!Double.isFinite(high / low)) {
      return Text.of(Double.NaN);
    }
    String interval = " (" + Text.of(low) + " to " + Text.of(high) + ")";
    if (high > low * (holds(1) ? WIDE_AROUND_ONE : WIDE)) {
      return "too noisy" + interval;
    }
    boolean isSame = holds(1) && SAME_MIN <= low && high <= SAME_MAX;
    return (isSame ? "the same" : Text.of(value)) + interval;
  }
}
