package io.flotilla.bench.drill.report;

import io.flotilla.bench.drill.history.Judgement;
import io.flotilla.bench.drill.history.StepOutcome;
import io.flotilla.bench.page.Origin;
import io.flotilla.sim.plan.Budget;
import io.flotilla.sim.plan.Plan;
import io.flotilla.v1.MoveMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The result of one drill. Immutable.
 *
 * @param drill its name
 * @param origin when, where and how it ran
 * @param budget what it was allowed to cost
 * @param excess the limit at which it has aborted
 * @param seed the seed of its random choices
 * @param load what the clients were asked to do
 * @param missed the requests of a fixed rate that were due and never sent
 * @param judgement the verdict on linearizability
 * @param seen the clients' view
 * @param audit lost and duplicated writes
 * @param moves the shard moves
 * @param refusals why operations ended without an acknowledgement
 * @param problems descriptions of other failed checks
 * @param doubts why it cannot pass even if no check has failed, as after a signal
 * @param notes results that only this drill has
 * @param compared the notes that say which keys were checked besides the drill's own
 * @param trends what the servers have used, if the drill has measured that
 */
public record DrillReport(
    String drill,
    Origin origin,
    Budget budget,
    Optional<TestCase> excess,
    long seed,
    Plan.Load load,
    long missed,
    Judgement judgement,
    Analysis seen,
    WriteAudit audit,
    List<MoveMessage> moves,
    SortedMap<String, Long> refusals,
    List<String> problems,
    List<String> doubts,
    List<String> notes,
    List<String> compared,
    List<Trend> trends) {
  public DrillReport {
    moves = List.copyOf(moves);
    problems = List.copyOf(problems);
    doubts = List.copyOf(doubts);
    trends = List.copyOf(trends);
    notes = List.copyOf(notes);
    compared = List.copyOf(compared);
  }

  /** Whether all steps and checks have passed. */
  public boolean held() {
    return failures().isEmpty() && !isUndecided();
  }

  /** Whether nothing was found to be wrong, but not everything could be decided. */
  public boolean isUndecided() {
    return failures().isEmpty()
        && (judgement.kind() == Judgement.Kind.UNDECIDED || !doubts.isEmpty());
  }

  /** Says for each failed step and check what went wrong. */
  public List<String> failures() {
    return cases().stream().filter(TestCase::hasFailed).map(TestCase::message).toList();
  }

  /** All steps and checks. The verdict follows from them, so all forms of the report agree. */
  public List<TestCase> cases() {
    List<TestCase> cases = new ArrayList<>(steps());
    cases.addAll(budgets());
    TestCase.Result history =
        switch (judgement.kind()) {
          case LINEARIZABLE -> TestCase.Result.PASSED;
          case VIOLATION -> TestCase.Result.FAILED;
          case UNDECIDED -> TestCase.Result.UNDECIDED;
        };
    cases.add(new TestCase("the history is linearizable", 0, history, judgement.text(), ""));
    cases.add(writes());
    for (int i = 0; i < problems.size(); i++) {
      cases.add(TestCase.of("problem " + (i + 1), Optional.of(problems.get(i))));
    }
    TestCase.Result end = doubts.isEmpty() ? TestCase.Result.PASSED : TestCase.Result.UNDECIDED;
    cases.add(
        new TestCase(
            "the drill is complete", 0, end, String.join("\n", doubts), String.join("\n", notes)));
    return cases;
  }

  /** The requests after an abort can lower the p99 again, but the plan has not been run. */
  List<TestCase> budgets() {
    Cost all = seen.all();
    return Budgets.check(
            budget, seen.pause().millis(), seen.placeOfPause(), all.failed(), all.p99Millis())
        .stream()
        .map(limit ->
            excess
                .filter(early -> early.name().equals(limit.name()) && !limit.hasFailed())
                .orElse(limit))
        .toList();
  }

  /** The number keeps the names apart, because GitLab shows only one case of each name. */
  List<TestCase> steps() {
    List<TestCase> steps = new ArrayList<>();
    for (Analysis.FaultCost step : seen.faults()) {
      String name = "step " + (steps.size() + 1) + " (" + step.what() + ")";
      String output = step.outcome().map(StepOutcome::output).orElse("");
      if (step.outcome().isEmpty() && !doubts.isEmpty()) {
        steps.add(new TestCase(name, 0, TestCase.Result.SKIPPED, "it has not ended", output));
      } else {
        TestCase ended = TestCase.of(name, step.failure().map(why -> name + " failed: " + why));
        steps.add(new TestCase(name, step.seconds(), ended.result(), ended.message(), output));
      }
    }
    return steps;
  }

  private TestCase writes() {
    boolean isJudged = judgement.kind() != Judgement.Kind.UNDECIDED;
    boolean isWrong =
        audit.lost() > 0 || audit.duplicated() > 0 || (isJudged && audit.unread() > 0);
    TestCase.Result otherwise = isJudged ? TestCase.Result.PASSED : TestCase.Result.SKIPPED;
    String counts =
        String.format(
            Locale.ROOT,
            "%d writes are lost, %d are duplicated, and %d keys could not be read at the end",
            audit.lost(),
            audit.duplicated(),
            audit.unread());
    return new TestCase(
        "no write is lost or duplicated",
        0,
        isWrong ? TestCase.Result.FAILED : otherwise,
        counts,
        "");
  }

  /** One word: linearizable, violation, undecided, or failed if it is something else. */
  public String verdict() {
    if (judgement.kind() == Judgement.Kind.VIOLATION) {
      return "violation";
    }
    return held() ? "linearizable" : isUndecided() ? "undecided" : "failed";
  }
}
