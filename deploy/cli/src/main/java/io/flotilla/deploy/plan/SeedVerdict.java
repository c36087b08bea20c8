package io.flotilla.deploy.plan;

import io.flotilla.bench.drill.report.Budgets;
import io.flotilla.bench.drill.report.OperationTiming;
import io.flotilla.bench.drill.report.Pause;
import io.flotilla.bench.drill.report.TestCase;
import io.flotilla.bench.simulation.plan.Outcome;
import io.flotilla.sim.history.OpStatus;
import io.flotilla.sim.plan.Budget;
import java.util.Comparator;
import java.util.Optional;

/**
 * What is kept of one simulated run.
 *
 * @param replay the command that tells its story
 * @param hasEnded whether the plan has ended, and no judge has objected
 * @param hasLostMajority whether some group was without a majority for a while
 * @param hasStopped whether the added failure has stopped the service
 * @param complaint why the run has not passed
 */
record SeedVerdict(
    String replay,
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

  static SeedVerdict of(Outcome run, int shards, Budget budget, String replay) {
    Pause pause =
        Pause.longest(
            run.history().stream().map(call -> OperationTiming.of(call, shards)).toList());
    long failed = run.history().stream().filter(call -> call.status() != OpStatus.OK).count();
    // Simulated latencies say nothing about a real machine, so no p99 is judged.
    Optional<String> excess =
        Budgets.check(budget, pause.millis(), "shard " + pause.shard(), failed, 0).stream()
            .filter(TestCase::hasFailed)
            .map(TestCase::message)
            .findFirst();
    Optional<String> complaint =
        run.problem()
            .or(
                () ->
                    run.hasStopped()
                        ? Optional.of("the service stops until that node returns")
                        : excess)
            .or(
                () ->
                    Optional.of(
                            "the plan leaves a group without a majority; a budget with"
                                + " max-pause would allow that")
                        .filter(
                            any ->
                                run.failure().isEmpty()
                                    && run.hasLostMajority()
                                    && !budget.allowsOutage()))
            .map(why -> run.failure().isEmpty() ? why : "if " + run.failure() + ", " + why);
    return new SeedVerdict(
        replay,
        run.problem().isEmpty(),
        run.hasLostMajority(),
        run.hasStopped(),
        pause.millis(),
        complaint);
  }
}
