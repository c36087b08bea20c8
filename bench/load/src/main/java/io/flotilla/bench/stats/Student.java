package io.flotilla.bench.stats;

import com.google.common.math.Stats;

/** Student's t distribution. A risk is the share of two-sided intervals that miss the truth. */
final class Student {
  private static final int HALVINGS = 30;

  private Student() {}

  /** Half the width of the interval of the mean of two or more values. */
  static double margin(Stats values, double risk) {
    return quantile(values.count() - 1, risk) * Math.sqrt(values.sampleVariance() / values.count());
  }

  /** It searches for the angle whose tangent is t / sqrt(freedom), because that one is bounded. */
  static double quantile(long freedom, double risk) {
    double low = 0;
    double high = Math.PI / 2;
    for (int i = 0; i < HALVINGS; i++) {
      double middle = (low + high) / 2;
      if (shareWithin(middle, freedom) < 1 - risk) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return Math.sqrt((double) freedom) * Math.tan(high);
  }

  /** For whole degrees of freedom, the distribution function is a finite series. */
  private static double shareWithin(double angle, long freedom) {
    boolean isOdd = freedom % 2 == 1;
    double cosine = Math.cos(angle);
    double term = isOdd ? cosine : 1;
    double sum = 0;
    for (long power = freedom % 2; power <= freedom - 2; power += 2) {
      sum += term;
      term *= cosine * cosine * (power + 1) / (power + 2);
    }
    return isOdd ? 2 / Math.PI * (angle + Math.sin(angle) * sum) : Math.sin(angle) * sum;
  }
}
