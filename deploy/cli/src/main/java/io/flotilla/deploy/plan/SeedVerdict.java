package io.flotilla.deploy.plan;

import io.flotilla.bench.drill.report.Budgets;
import io.flotilla.bench.drill.report.OperationTiming;
import io.flotilla.bench.drill.report.Pause;
import io.flotilla.bench.drill.report.TestCase;
import io.flotilla.bench.simulation.plan.Outcome;
import io.flotilla.sim.plan.Budget;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What is kept of one simulated run.
 *
 * @param replay the command that tells its story
 * @param victim the node that the added failure has struck
 * @param hasEnded whether the plan has ended, and no judge has objected
 * @param hasLostMajority whether some group was without a majority for a while
 * @param hasStopped whether the added failure has stopped the service
 * @param complaint why the run has not passed
 */
record SeedVerdict(
    String replay,
    OptionalInt victim,
    boolean hasEnded,
    boolean hasLostMajority,
    boolean hasStopped,
    double pauseMillis,
    Optional<String> complaint) {
  /** The gravest run is the greatest. */
  static final Comparator<SeedVerdict> BY_GRAVITY =
      Comparator.comparing((SeedVerdict run) -> !run.hasEnded)
          .thenComparing(SeedVerdict::hasStopped)
          .thenComparing(run -> run.complaint.isPresent())
          .thenComparingDouble(SeedVerdict::pauseMillis);

  static final String OUTAGE_ADVICE = "; a budget with max-pause and --no-strict would allow that";

  static SeedVerdict of(
      Outcome run, int shards, int clients, Budget budget, boolean isStrict, String replay) {
    Pause pause =
        Pause.longest(
            run.history().stream().map(call -> OperationTiming.of(call, shards)).toList());
    Optional<String> complaint = run.problem();
    if (complaint.isEmpty() && run.hasStopped()) {
      complaint = Optional.of("the service stops until that node returns");
    }
    if (complaint.isEmpty()) {
      complaint = excess(budget, pause.millis(), pause.subject(), run.failedInTurn(), clients);
    }
    if (complaint.isEmpty() && (isStrict || !budget.allowsOutage())) {
      complaint =
          run.outage()
              .map(step ->
                  step.place()
                      + ": '"
                      + step.name()
                      + "' leaves a group without a majority"
                      + OUTAGE_ADVICE);
    }
    return new SeedVerdict(
        replay,
        run.victim(),
        run.problem().isEmpty(),
        run.hasLostMajority(),
        run.hasStopped(),
        pause.millis(),
        complaint.map(why -> run.failure().isEmpty() ? why : "if " + run.failure() + ", " + why));
  }

  /**
   * The first limit that is exceeded. Simulated latencies say nothing about a real machine, so no
   * p99 is judged.
   *
   * <p>The simulation has one client for each shard. A real drill's clients choose their keys at
   * random, so within moments all of them wait for the shard that is down, and fail together.
   */
  static Optional<String> excess(
      Budget budget, double pauseMillis, String where, long failedInTurn, int clients) {
    return Budgets.check(budget, pauseMillis, where, failedInTurn * clients, 0).stream()
        .filter(TestCase::hasFailed)
        .map(TestCase::message)
        .findFirst();
  }
}
