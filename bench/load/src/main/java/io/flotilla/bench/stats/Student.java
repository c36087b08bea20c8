package io.flotilla.bench.stats;

import com.google.common.math.Stats;

/**
 * Student's interval of a mean at 98 %, which is more than the 95 % that a {@link Ratio} promises.
 * A comparison stops when its turns happen to agree, and neighbouring turns share some of their
 * noise. Both make an interval too short.
 */
final class Student {
  /** The quantiles for one to four degrees of freedom. */
  private static final double[] FIRST_QUANTILES = {31.82, 6.965, 4.541, 3.747};

  private Student() {}

  /** Half the width of the interval of the mean of two or more values. */
  static double margin(Stats values) {
    return quantile(values.count() - 1) * Math.sqrt(values.sampleVariance() / values.count());
  }

  /** Beyond the table, a hyperbola that ends at the normal quantile is right to half a percent. */
  static double quantile(long freedom) {
    return freedom <= FIRST_QUANTILES.length
        ? FIRST_QUANTILES[(int) freedom - 1]
        : 2.326 + 3.729 / (freedom - 1.45);
  }
}
