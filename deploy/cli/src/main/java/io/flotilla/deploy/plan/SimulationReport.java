package io.flotilla.deploy.plan;

import io.flotilla.base.text.Plural;
import io.flotilla.base.text.Printable;
import io.flotilla.bench.drill.report.TestCase;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.Table;
import io.flotilla.sim.plan.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the seeds of a plan have shown, for a terminal and for a build server.
 *
 * @param asWritten the run without a further failure
 * @param byStep the runs whose failure came during each step
 */
record SimulationReport(
    SeedVerdict asWritten, Map<Step, List<SeedVerdict>> byStep, boolean isCancelled) {
  List<TestCase> cases() {
    List<TestCase> cases = new ArrayList<>();
    cases.add(caseOf("the plan as written", List.of(asWritten)));
    byStep.forEach((step, runs) -> cases.add(caseOf("one failure during " + nameOf(step), runs)));
    if (isCancelled) {
      cases.add(
          new TestCase("all seeds", 0, TestCase.Result.UNDECIDED, "the run was cancelled", ""));
    }
    return cases;
  }

  int exit() {
    if (cases().stream().anyMatch(TestCase::hasFailed)) {
      return Exit.NO;
    }
    return isCancelled || byStep.containsValue(List.of()) ? Exit.UNDECIDED : Exit.DONE;
  }

  void print(Shell shell) throws IOException {
    Table table =
        new Table(
            "one failure during",
            "runs",
            "ended",
            "majority lost",
            "service stopped",
            "longest pause");
    addRow(table, "(no failure)", List.of(asWritten));
    byStep.forEach((step, runs) -> addRow(table, nameOf(step), runs));
    table.print(shell.out(), Table.Format.TABLE);
    List<SeedVerdict> all =
        Stream.concat(Stream.of(asWritten), byStep.values().stream().flatMap(List::stream))
            .toList();
    SeedVerdict slowest =
        Collections.max(all, Comparator.comparingDouble(SeedVerdict::pauseMillis));
    shell.print(
        "%nThe change has ended in %d of %s. The longest pause was %s.%n  replay: %s",
        all.stream().filter(SeedVerdict::hasEnded).count(),
        Plural.of(all.size(), "run", "runs"),
        longestPause(all),
        Printable.of(slowest.replay()));
    for (TestCase each : cases()) {
      if (each.result() != TestCase.Result.PASSED) {
        shell.print("%s: %s", each.result(), Printable.of(each.name() + ": " + each.message()));
        each.output().lines().forEach(line -> shell.print("  %s", Printable.of(line)));
      }
    }
    shell.print(
        "A simulation has few keys and a light load. It cannot show how long your data takes"
            + " to copy,%nyour latencies (max-p99 is not checked), a lack of disk or memory, or a"
            + " mistake in your commands.");
  }

  private static TestCase caseOf(String name, List<SeedVerdict> runs) {
    if (runs.isEmpty()) {
      return new TestCase(
          name,
          0,
          TestCase.Result.UNDECIDED,
          "no seed was left for this step; raise --simulate",
          "");
    }
    SeedVerdict worst = Collections.max(runs, SeedVerdict.BY_GRAVITY);
    return new TestCase(
        name,
        0,
        worst.complaint().isPresent() ? TestCase.Result.FAILED : TestCase.Result.PASSED,
        worst.complaint().orElse(""),
        "replay: " + worst.replay());
  }

  private static void addRow(Table table, String name, List<SeedVerdict> runs) {
    table.row(
        Printable.of(name),
        runs.size(),
        runs.stream().filter(SeedVerdict::hasEnded).count(),
        runs.stream().filter(SeedVerdict::hasLostMajority).count(),
        runs.stream().filter(SeedVerdict::hasStopped).count(),
        longestPause(runs));
  }

  private static String longestPause(List<SeedVerdict> runs) {
    return runs.stream()
        .map(SeedVerdict::pauseMillis)
        .max(Double::compare)
        .map(millis -> String.format(Locale.ROOT, "%.1f s", millis / 1_000))
        .orElse("-");
  }

  private static String nameOf(Step step) {
    return "'" + step.name() + "' (" + step.place() + ")";
  }
}
