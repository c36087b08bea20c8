package io.flotilla.bench.load;

import io.flotilla.bench.stats.Steady;
import java.util.ArrayList;
import java.util.List;

/**
 * The warm-up of a trial. Immutable.
 *
 * @param steps what was measured while it waited for a steady speed
 */
public record WarmUp(End end, List<LoadReport> steps) {
  public static final double SECONDS_MAX_DEFAULT = 300;

  static final WarmUp FIXED = new WarmUp(End.FIXED, List.of());

  private static final double STEP_SECONDS = 2;

  /** Why a warm-up has ended. */
  public enum End {
    FIXED,
    STEADY,
    UNSTEADY
  }

  /** Measures a load when its speed is steady, or when its time of warm-up has run out. */
  public static Trial measureWhenSteady(Trials trials, LoadConfig load)
      throws InterruptedException {
    WarmUp warmUp = untilSteady(trials, load);
    Trial trial = trials.measure(load.whenWarm(load.rate()));
    return new Trial(
        trial.load(), trial.report(), trial.sliceRates(), trial.client(), warmUp, trial.misses());
  }

  private static WarmUp untilSteady(Trials trials, LoadConfig load) throws InterruptedException {
    List<LoadReport> steps = new ArrayList<>();
    List<Double> speeds = new ArrayList<>();
    while ((steps.size() + 1) * STEP_SECONDS <= load.warmupSeconds()) {
      LoadReport step = trials.measure(load.timed(0, STEP_SECONDS, load.rate())).report();
      steps.add(step);
      if (step.ops() == 0) {
        break; // A silent cluster would make every further step wait for its deadline.
      }
      // The rate of an open loop is steady from the start, but its latency is not.
      speeds.add(load.rate() == 0 ? step.opsPerSecond() : 1.0 / Math.max(1, step.p50Micros()));
      if (Steady.isReached(speeds)) {
        return new WarmUp(End.STEADY, List.copyOf(steps));
      }
    }
    return new WarmUp(End.UNSTEADY, List.copyOf(steps));
  }

  /** How long the steps took. */
  public double seconds() {
    return steps.size() * STEP_SECONDS;
  }
}
