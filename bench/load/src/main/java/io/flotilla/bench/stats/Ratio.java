package io.flotilla.bench.stats;

import com.google.common.math.Stats;
import java.util.List;

/** One figure divided by another, with an interval that holds the true ratio in 95 of 100 cases. */
public record Ratio(double value, double low, double high) {
  public static final Ratio UNKNOWN = new Ratio(Double.NaN, Double.NaN, Double.NaN);

  /** The share of intervals that may miss the true ratio. */
  public static final double RISK = 0.05;

  /**
   * The risk for rounds or slices of one run. Neighbours share some of their noise, and a
   * comparison stops when its rounds happen to agree. Both make an interval too short.
   */
  private static final double RISK_WITHIN_RUN = 0.02;

  private static final int PAIRS_MIN = 3;

  /**
   * The least relative deviation between equal runs. Each start compiles other code and places
   * other leaders, which nothing within one run shows.
   */
  private static final double RUN_DEVIATION_MIN = 0.02;

  /** An interval is narrow if its upper end is at most this multiple of its lower end. */
  private static final double NARROW = 1.1;

  /**
   * The ratio of the means of paired values. Its interval is Student's, of the differences within
   * the pairs, so a change of speed that hits both values of a pair does not widen it. A mean of
   * the pairs' own ratios would give a stalled turn too much weight.
   */
  public static Ratio of(double[] above, double[] below) {
    return of(above, below, RISK_WITHIN_RUN);
  }

  /** The same for independent pairs, with an interval that misses in the share {@code risk}. */
  public static Ratio of(double[] above, double[] below, double risk) {
    if (above.length != below.length || above.length < PAIRS_MIN) {
      return UNKNOWN;
    }
    double top = Stats.of(above).mean();
    double bottom = Stats.of(below).mean();
    double[] differences = new double[above.length];
    for (int pair = 0; pair < above.length; pair++) {
      differences[pair] = above[pair] / top - below[pair] / bottom;
    }
    return around(top / bottom, Student.margin(Stats.of(differences), risk));
  }

  /**
   * The mean of a run divided by that of earlier runs. Each run is given as a few long slices,
   * because neighbouring seconds share their noise. The interval adds the noise within the runs to
   * that between them.
   */
  public static Ratio ofRuns(Stats run, List<Stats> earlier) {
    Stats means = Stats.of(earlier.stream().map(Stats::mean).toList());
    double runs = earlier.size();
    double variance =
        varianceOfMean(run)
            + earlier.stream().mapToDouble(Ratio::varianceOfMean).sum() / (runs * runs);
    double within = Student.quantile(2 * (run.count() - 1), RISK_WITHIN_RUN) * Math.sqrt(variance);
    double between = Math.max(2 * RUN_DEVIATION_MIN, seenSpread(earlier)) * Math.sqrt(1 + 1 / runs);
    return around(run.mean() / means.mean(), Math.hypot(within, between));
  }

  /**
   * How far runs stray from each other, as a logarithm. A few runs often agree by chance, so their
   * deviation takes Student's factor: 12.7 for two runs, and 2.8 for five.
   */
  private static double seenSpread(List<Stats> runs) {
    Stats logarithms = Stats.of(runs.stream().mapToDouble(run -> Math.log(run.mean())));
    return runs.size() < 2
        ? 0
        : Student.quantile(runs.size() - 1, RISK) * logarithms.sampleStandardDeviation();
  }

  /** Relative to the mean. */
  private static double varianceOfMean(Stats slices) {
    return slices.sampleVariance() / slices.count() / (slices.mean() * slices.mean());
  }

  private static Ratio around(double value, double margin) {
    return new Ratio(value, value / Math.exp(margin), value * Math.exp(margin));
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
