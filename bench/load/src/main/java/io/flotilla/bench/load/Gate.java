package io.flotilla.bench.load;

import io.flotilla.bench.stats.Digits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Decides whether an open loop has kept its rate within a p99, and has done all its work. */
public record Gate(Duration p99Max) {
  /** Fewer operations have no 99th percentile. */
  static final int OPERATIONS_MIN = 100;

  /** A longer queue at the end would grow beyond any limit in a longer trial. */
  private static final double BEHIND_SHARE_MAX = 0.01;

  /** In a short trial, a smaller growth of the backlog may be a mere change of latency. */
  private static final double GROWTH_SECONDS_MIN = 0.1;

  public boolean passes(Trial trial) {
    return trial.load().rate() > 0 && flaws(trial).isEmpty();
  }

  /** The verdict in one line, with every reason for a failure. */
  String answer(Trial trial) {
    String load =
        String.format(
            Locale.ROOT, "at %s with %d in flight", offered(trial), trial.load().concurrency());
    return passes(trial)
        ? "the gate passed " + load + ": " + p99(trial, "within")
        : "the gate failed " + load + ": " + String.join("; ", flaws(trial));
  }

  List<String> warnings(Trial trial) {
    return trial.load().rate() * trial.load().seconds() < OPERATIONS_MIN
        ? List.of("with under 100 operations, the p99 is the longest latency; raise --seconds")
        : List.of();
  }

  double limitMillis() {
    return p99Max.toNanos() / 1e6;
  }

  private List<String> flaws(Trial trial) {
    LoadReport report = trial.report();
    List<String> flaws = new ArrayList<>();
    if (report.p99Micros() / 1e3 > limitMillis()) {
      flaws.add(p99(trial, "above"));
    }
    trial.misses().shortfall().ifPresent(flaws::add);
    if (LoadReport.problem(trial.reportsWithWarmUp()).isPresent()) {
      flaws.add("operations failed");
    } else if (report.ops() == 0) {
      flaws.add("no operation was measured");
    } else if (report.missed() >= report.ops() * BEHIND_SHARE_MAX) {
      flaws.add(
          "the rate was not kept, because "
              + report.missed()
              + " operations were still waiting to start at the end");
    } else if (report.backlogGrowthSeconds() > growthSecondsMax(trial.load())) {
      flaws.add(
          "the rate was not kept, because the responses fell another "
              + Digits.of(report.backlogGrowthSeconds())
              + " s behind in half the run");
    }
    return flaws;
  }

  /** A backlog moves in steps of one operation. */
  private static double growthSecondsMax(LoadConfig load) {
    return Math.max(GROWTH_SECONDS_MIN, BEHIND_SHARE_MAX * load.seconds()) + 1 / load.rate();
  }

  private String p99(Trial trial, String relation) {
    return String.format(
        Locale.ROOT,
        "the p99 is %s ms, %s the limit of %s ms",
        Digits.of(trial.report().p99Micros() / 1e3),
        relation,
        Digits.of(limitMillis()));
  }

  private static String offered(Trial trial) {
    double rate = trial.load().rate();
    return String.format(Locale.ROOT, rate == Math.rint(rate) ? "%,.0f ops/s" : "%s ops/s", rate);
  }
}
