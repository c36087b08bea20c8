package io.flotilla.deploy.plan;

import com.google.common.collect.Iterables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.flotilla.base.text.Printable;
import io.flotilla.base.text.Reasons;
import io.flotilla.bench.drill.DrillScript;
import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.bench.drill.history.StepOutcome;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.config.Durations;
import io.flotilla.sim.plan.Action;
import io.flotilla.sim.plan.Budget;
import io.flotilla.sim.plan.Step;
import io.flotilla.v1.NodeStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Plays the steps of a plan in order, each within its time limit, until one fails. One thread. */
final class PlanRun {
  /** The groups of a lost node elect new leaders in far less time. */
  private static final Duration ELECTIONS_MAX = Duration.ofSeconds(20);

  private static final List<Action.Verb> SILENCING =
      List.of(Action.Verb.KILL, Action.Verb.STOP, Action.Verb.FREEZE, Action.Verb.PARTITION);

  private final Operator operator;
  private final Budget budget;
  private final DrillScript.PlanLog log;
  private final StepProgress progress;
  private boolean hasLostMajority;

  private interface Work {
    void run() throws IOException;
  }

  PlanRun(Operator operator, Budget budget, DrillScript.PlanLog log, StepProgress progress) {
    this.operator = operator;
    this.budget = budget;
    this.log = log;
    this.progress = progress;
  }

  void play(List<Step> steps) {
    try {
      playToEnd(steps);
    } finally {
      operator.state().leftovers().forEach(log.notes());
    }
  }

  private void playToEnd(List<Step> steps) {
    if (passAll(steps) && !operator.state().missing().isEmpty()) {
      // An outage that begins with the last step has not cost the clients anything yet.
      var unused =
          passes(
              Objects.requireNonNull(Iterables.getLast(steps)).place(),
              "serve without nodes " + operator.state().missing(),
              ELECTIONS_MAX,
              operator.cluster()::awaitService);
    }
    within(Step.DEFAULT_LIMIT, operator.machines()::finish).ifPresent(progress);
  }

  private boolean passAll(List<Step> steps) {
    for (Iterator<Step> rest = steps.iterator(); rest.hasNext(); ) {
      if (!passes(rest.next())) {
        rest.forEachRemaining(
            step -> log.notes().accept(step.place() + ": '" + step.name() + "' was skipped"));
        return false;
      }
    }
    return true;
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
    Duration limit =
        step.action() instanceof Action.Wait wait ? wait.time().plus(step.limit()) : step.limit();
    return passes(step.place(), step.name(), limit, () -> perform(step));
  }

  /** A lost majority does not end the plan, because its next steps may bring the nodes back. */
  private void perform(Step step) throws IOException {
    boolean isChecked =
        !hasLostMajority
            && step.action() instanceof Action.Control control
            && SILENCING.contains(control.verb());
    // The controller may be unable to answer after the step.
    List<NodeStatus> before = isChecked ? operator.cluster().learnNodes() : List.of();
    operator.perform(step);
    if (operator.state().lacksMajority(before)) {
      hasLostMajority = true;
      String loss = step.place() + ": '" + step.name() + "' leaves a group without a majority";
      if (budget.allowsOutage()) {
        log.notes().accept("warning: " + loss);
      } else {
        log.problems().accept(loss + "; a budget with max-pause would allow that");
      }
    }
  }

  private boolean passes(String place, String name, Duration limit, Work work) {
    progress.begin(name);
    long outputStart = operator.shell().outputEnd();
    RecordedLoad.Fault step = log.load().fault(name);
    Optional<String> failure = within(limit, work).map(why -> place + ": " + why);
    step.over(new StepOutcome(failure, operator.shell().outputSince(outputStart)));
    return failure.isEmpty();
  }

  /** Returns why the work has failed. It has ended by then, also if the drill is interrupted. */
  private Optional<String> within(Duration limit, Work work) {
    FutureTask<Optional<String>> task = new FutureTask<>(() -> failureOf(work));
    Thread worker = new Thread(task, "flotilla-drill-step");
    worker.start();
    try {
      return task.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      return Optional.of(
          "it did not end within "
              + Durations.exact(limit.toNanos())
              + progress.last().map(line -> "; " + line).orElse(""));
    } catch (ExecutionException defect) {
      throw new IllegalStateException(defect.getCause());
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the drill was interrupted", stop);
    } finally {
      worker.interrupt();
      Uninterruptibles.joinUninterruptibly(worker);
    }
  }

  private static Optional<String> failureOf(Work work) {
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
