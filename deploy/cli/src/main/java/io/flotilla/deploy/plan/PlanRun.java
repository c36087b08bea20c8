package io.flotilla.deploy.plan;

import com.google.common.base.Joiner;
import com.google.common.util.concurrent.Uninterruptibles;
import io.flotilla.base.text.Printable;
import io.flotilla.base.text.Reasons;
import io.flotilla.bench.drill.DrillScript;
import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.bench.drill.history.StepOutcome;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.config.Durations;
import io.flotilla.deploy.plan.Brake.Work;
import io.flotilla.sim.plan.Action;
import io.flotilla.sim.plan.Action.Verb;
import io.flotilla.sim.plan.Plan;
import io.flotilla.sim.plan.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Plays the steps of a plan in order, each within its time limit, until one fails, the budget
 * aborts them or a signal interrupts this thread. With abort, it then undoes their faults. The
 * final steps follow in any case. One thread.
 */
final class PlanRun {
  private static final long BUDGET_POLL_MILLIS = 100;

  private final Operator operator;
  private final Machines machines;
  private final ClusterWatch watch;
  private final boolean aborts;
  private final DrillScript.PlanLog log;
  private final StepProgress progress;

  /** Whether the steps have ended, so that only cleaning up is left. */
  private boolean isClosing;

  private boolean hasFailed;
  private boolean isCancelled;

  PlanRun(
      Operator operator,
      Machines machines,
      ClusterWatch watch,
      boolean aborts,
      DrillScript.PlanLog log,
      StepProgress progress) {
    this.operator = operator;
    this.machines = machines;
    this.watch = watch;
    this.aborts = aborts;
    this.log = log;
    this.progress = progress;
  }

  /**
   * @param comparison checks the user's keys before a final command can restore them
   */
  void play(Plan plan, Work comparison) {
    boolean isWhole = false;
    try {
      within(Step.DEFAULT_LIMIT, false, watch::begin)
          .filter(any -> !isCancelled)
          .ifPresent(why -> log.warnings().accept("the first health check failed: " + why));
      operator.brake().arm(aborts);
      isWhole = passAll(plan.steps()) && mayGoOn();
      if (isWhole && hasCommand(plan.finalSteps())) {
        within(Step.DEFAULT_LIMIT, false, comparison).ifPresent(progress);
        isWhole = mayGoOn();
      }
    } finally {
      hasFailed = !isWhole;
      close(plan.finalSteps());
    }
    if (!isCancelled) {
      checkEnd();
    }
    if (!machines.isOwn()) {
      within(Step.DEFAULT_LIMIT, true, watch::warnOfLeftovers).ifPresent(progress);
    } else if (!isCancelled) {
      within(Step.DEFAULT_LIMIT, false, machines::finish).ifPresent(progress);
    }
    if (isCancelled) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the drill was interrupted");
    }
  }

  private static boolean hasCommand(List<Step> steps) {
    return steps.stream()
        .flatMap(Step::withInnerSteps)
        .anyMatch(step -> step.action() instanceof Action.Run);
  }

  private void close(List<Step> finalSteps) {
    isClosing = true;
    operator.shell().tellOutcome(outcome());
    operator.brake().arm(false);
    if (hasFailed) {
      operator.nodes().forgetSettings();
      within(Step.DEFAULT_LIMIT, !machines.isOwn(), operator.nodes()::releaseReservation)
          .ifPresent(progress);
      undo();
    }
    // Each may clean up something else.
    for (Step step : finalSteps) {
      hasFailed |= !passAll(List.of(step));
    }
  }

  /** The checks at the end come later, because the final steps may be what makes them pass. */
  private String outcome() {
    if (isCancelled) {
      return "cancelled";
    }
    return hasFailed || log.isFailing().getAsBoolean() ? "failed" : "passed";
  }

  /** The faults that a plan leaves on purpose can exceed its budget, too. */
  private void checkEnd() {
    boolean isWhole = !hasFailed;
    progress.begin("checking the cluster");
    operator.brake().arm(aborts && isWhole && !operator.faults().isEmpty());
    Optional<String> failure =
        within(Step.DEFAULT_LIMIT, false, () -> hasFailed |= !watch.end(isWhole));
    operator.brake().arm(false);
    if (failure.isPresent() && !isCancelled) {
      log.problems().accept(failure.get());
      hasFailed = true;
    }
    if (isWhole && hasFailed) {
      undo();
    }
  }

  /** Nodes start last, because they become ready only when they reach the others. */
  private void undo() {
    Faults faults = operator.faults();
    if (aborts) {
      undo(Verb.THAW, faults.frozen());
      if (!faults.cutOff().isEmpty()) {
        undo(StepReader.HEAL, StepReader.HEAL, new Action.Heal());
      }
      undo(Verb.START, faults.down());
    }
  }

  private void undo(Verb verb, List<Integer> nodes) {
    if (!nodes.isEmpty()) {
      String name = verb.word() + ": " + Joiner.on(", ").join(nodes);
      undo(verb.word(), name, new Action.Control(verb, nodes));
    }
  }

  private void undo(String word, String name, Action action) {
    if (machines.can(word)) {
      var unused = passAll(List.of(new Step("abort", "undo, " + name, action, Step.DEFAULT_LIMIT)));
    }
  }

  private boolean passAll(List<Step> steps) {
    boolean hasPassed = true;
    for (Step step : steps) {
      if (hasPassed && (outlastsSignal(step) || mayGoOn())) {
        hasPassed = passes(step);
      } else {
        hasPassed = false;
        log.notes().accept(step.place() + ": '" + step.name() + "' was skipped");
      }
    }
    return hasPassed;
  }

  private boolean mayGoOn() {
    isCancelled |= Thread.interrupted();
    Optional<String> abort = operator.brake().reason();
    abort.ifPresent(log.notes());
    return abort.isEmpty() && !isCancelled;
  }

  /** Ctrl-C also ends the drill's own servers, so only a user's command can still do any good. */
  private boolean outlastsSignal(Step step) {
    return isClosing && (!machines.isOwn() || step.action() instanceof Action.Run);
  }

  private boolean passes(Step step) {
    if (step.action() instanceof Action.Repeat repeat) {
      long begun = System.nanoTime();
      for (int round = 0;
          round < repeat.times() || System.nanoTime() - begun < repeat.atLeast().toNanos();
          round++) {
        if (!passAll(repeat.steps())) {
          return false;
        }
      }
      return true;
    }
    progress.begin(step.name());
    long outputStart = operator.shell().outputEnd();
    RecordedLoad.Fault record = log.load().fault(step.name());
    Optional<String> failure = failureOf(step).map(why -> step.place() + ": " + why);
    // A step that a signal has cut short has neither passed nor failed.
    if (failure.isEmpty() || !isCancelled || outlastsSignal(step)) {
      String output = operator.shell().outputSince(outputStart);
      record.over(new StepOutcome(failure, output, step.action() instanceof Action.Wait));
    }
    return failure.isEmpty();
  }

  private Optional<String> failureOf(Step step) {
    watch.expect(step);
    Duration limit =
        step.action() instanceof Action.Wait wait ? wait.time().plus(step.limit()) : step.limit();
    Work work = isClosing ? () -> operator.performWhatIsLeft(step) : () -> operator.perform(step);
    Optional<String> failure = within(limit, outlastsSignal(step), work);
    if (failure.isPresent() || hasFailed || isCancelled) {
      return failure;
    }
    return within(Step.DEFAULT_LIMIT, outlastsSignal(step), () -> watch.after(step));
  }

  /** Returns why the work has failed. It has ended by then, also if the drill is interrupted. */
  private Optional<String> within(Duration limit, boolean outlastsSignal, Work work) {
    FutureTask<Optional<String>> task = new FutureTask<>(() -> attempt(work));
    Thread worker = new Thread(task, "flotilla-drill-step");
    worker.start();
    try {
      return outcomeOf(task, limit, outlastsSignal);
    } catch (ExecutionException defect) {
      throw new IllegalStateException(defect.getCause());
    } finally {
      worker.interrupt();
      Uninterruptibles.joinUninterruptibly(worker);
    }
  }

  private Optional<String> outcomeOf(
      FutureTask<Optional<String>> task, Duration limit, boolean outlastsSignal)
      throws ExecutionException {
    long begun = System.nanoTime();
    while (outlastsSignal || !isCancelled) {
      try {
        return task.get(BUDGET_POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException signal) {
        isCancelled = true;
      } catch (TimeoutException running) {
        if (System.nanoTime() - begun >= limit.toNanos()) {
          return Optional.of(
              "it did not end within "
                  + Durations.exact(limit.toNanos())
                  + progress.last().map(line -> "; " + line).orElse(""));
        }
        Optional<String> abort = operator.brake().reasonToInterrupt();
        if (abort.isPresent()) {
          return abort;
        }
      }
    }
    return Optional.of("the drill was interrupted");
  }

  private static Optional<String> attempt(Work work) {
    try {
      work.run();
      return Optional.empty();
    } catch (IOException | CommandFailure | FlotillaException failure) {
      return Optional.of(Reasons.of(failure));
    }
  }

  /** Prints the steps, and remembers what the current one has said last. Any thread. */
  static final class StepProgress implements Consumer<String> {
    private final Consumer<String> out;
    private volatile Optional<String> last = Optional.empty();

    StepProgress(Consumer<String> out) {
      this.out = out;
    }

    void begin(String step) {
      last = Optional.empty();
      out.accept(step);
    }

    @Override
    public void accept(String line) {
      last = Optional.of(line);
      out.accept("  " + Printable.of(line));
    }

    Optional<String> last() {
      return last;
    }
  }
}
