package io.flotilla.bench.drill.report;

import io.flotilla.base.text.Plural;
import io.flotilla.sim.plan.Budget;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Compares what a drill has cost with its budget. Pure. */
public final class Budgets {
  static final String PAUSE = "budget max-pause";
  static final String FAILED = "budget max-failed";
  static final String P99 = "budget max-p99";

  private Budgets() {}

  /**
   * Returns a case for each limit that is set.
   *
   * @param where says where the longest pause was
   * @param failed the calls that were not acknowledged
   */
  public static List<TestCase> check(
      Budget budget, double pauseMillis, String where, long failed, double p99Millis) {
    return Stream.of(
            budget
                .maxPause()
                .map(max -> time(PAUSE, "the pause (" + where + ")", pauseMillis, max)),
            budget
                .maxFailed()
                .map(max ->
                    limit(
                        FAILED,
                        failed > max,
                        Plural.of(failed, "request", "requests")
                            + " failed, and the limit is "
                            + max)),
            budget.maxP99().map(max -> time(P99, "p99", p99Millis, max)))
        .flatMap(Optional::stream)
        .toList();
  }

  private static TestCase time(String name, String what, double millis, Duration max) {
    double limit = max.toNanos() / Cost.NANOS_A_MILLI;
    return limit(
        name,
        millis > limit,
        String.format(
            Locale.ROOT, "%s was %,.1f ms, and the limit is %,.1f ms", what, millis, limit));
  }

  private static TestCase limit(String name, boolean isExceeded, String figures) {
    return TestCase.of(
        name, isExceeded ? Optional.of(name + " is exceeded: " + figures) : Optional.empty());
  }
}
