package io.flotilla.client.atomically;

import com.google.protobuf.ByteString;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionScope;
import io.flotilla.client.Written;
import io.flotilla.client.handoff.Futures;
import io.flotilla.v1.Write;
import io.flotilla.v1.WriteReport;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/** What a run wants to hear from its commit, and to do after it. Any thread. */
public final class AfterCommit {
  private record Wanted(ByteString key, AtomicReference<WriteReport> report) {}

  private final Queue<Wanted> wanted = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> actions = new ConcurrentLinkedQueue<>();
  private volatile Executor executor;

  AfterCommit(Executor executor) {
    this.executor = executor;
  }

  /** Has the actions run on {@code other}. That has no effect in a run that has joined another. */
  public void runOn(Executor other) {
    executor = other;
  }

  void add(Runnable action) {
    actions.add(Objects.requireNonNull(action));
  }

  Written want(ByteString key) {
    AtomicReference<WriteReport> report = new AtomicReference<>();
    wanted.add(new Wanted(key, report));
    return new Written(() -> Optional.ofNullable(report.get()).orElseThrow(AfterCommit::tooEarly));
  }

  private static IllegalStateException tooEarly() {
    return new IllegalStateException(
        "this run has not committed; use its sums and versions after the outermost transaction, or in afterCommit");
  }

  void adopt(AfterCommit inner) {
    wanted.addAll(inner.wanted);
    actions.addAll(inner.actions);
  }

  /** The writes of the commit, of which the last one of each wanted key asks for a report. */
  List<Write> ask(List<Write> writes) {
    Transaction asking = Transaction.always().then(writes);
    for (Wanted each : wanted) {
      asking = asking.report(each.key());
    }
    return asking.request().getThenList();
  }

  /** The run has committed. {@code then} follows the actions. */
  void run(List<WriteReport> reports, Runnable then) {
    for (Wanted each : wanted) {
      reports.stream()
          .filter(report -> report.getKey().equals(each.key()))
          .forEach(each.report()::set);
    }
    if (actions.isEmpty()) {
      then.run();
      return;
    }
    Futures.execute(
        executor,
        () -> {
          actions.forEach(AfterCommit::runAlone);
          then.run();
        });
  }

  /** A caller would take an exception for a failed transaction, and might repeat that. */
  private static void runAlone(Runnable action) {
    try {
      CurrentRun.apart(() -> {
        action.run();
        return true;
      });
    } catch (Throwable thrown) {
      System.getLogger(TransactionScope.class.getName())
          .log(
              System.Logger.Level.ERROR,
              "a transaction has committed, but an action after it threw",
              thrown);
    }
  }
}
