package io.flotilla.bench.stats;

import com.google.common.math.Stats;
import java.util.List;

/**
 * Decides when a warm-up may end: the means of the last three windows of its rates agree, and no
 * longer rise. Compilers raise a rate in bursts with pauses between them, so the windows grow with
 * the warm-up, and together cover about its second half.
 */
public final class Steady {
  private static final int WINDOWS = 3;
  private static final int WINDOW_STEPS_MIN = 2;
  private static final double SPREAD_MAX = 1.1;
  private static final double RISE_MAX = 1.03;

  private Steady() {}

  /** Judges the rates of all steps so far, which are equally long and last some seconds each. */
  public static boolean isReached(List<Double> rates) {
    int steps = Math.max(WINDOW_STEPS_MIN, (int) Math.ceil(rates.size() / 2.0 / WINDOWS));
    int start = rates.size() - WINDOWS * steps;
    if (start < 0) {
      return false;
    }
    double[] means = new double[WINDOWS];
    for (int window = 0; window < WINDOWS; window++) {
      int from = start + window * steps;
      means[window] = Stats.of(rates.subList(from, from + steps)).mean();
    }
    Stats all = Stats.of(means);
    return all.max() < all.min() * SPREAD_MAX && means[WINDOWS - 1] < means[0] * RISE_MAX;
  }
}
