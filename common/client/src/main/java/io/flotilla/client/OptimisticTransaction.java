package io.flotilla.client;

import io.flotilla.v1.Compare;
import io.flotilla.v1.Write;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One call of {@link KeyValueStore#atomically}. Its steps run one after the other, on any thread.
 */
final class OptimisticTransaction<T> {
  /** Runs on a store without a clock. They may nest on the stack. */
  private static final int UNTIMED_RUNS_MAX = 100;

  /** Repeats at once. */
  static final Schedule UNTIMED =
      (conflicts, run) -> {
        if (conflicts == UNTIMED_RUNS_MAX) {
          return false;
        }
        run.run();
        return true;
      };

  /** Decides when the function runs. */
  interface Schedule {
    /** Starts {@code run} now or later. Returns false to give up instead. */
    boolean next(int conflicts, Runnable run);
  }

  private final KeyValueStore store;
  private final Function<TransactionScope, ? extends CompletionStage<T>> function;
  private final Schedule schedule;
  private final CompletableFuture<T> result;

  OptimisticTransaction(
      KeyValueStore store,
      Function<TransactionScope, ? extends CompletionStage<T>> function,
      Schedule schedule,
      CompletableFuture<T> result) {
    this.store = store;
    this.function = function;
    this.schedule = schedule;
    this.result = result;
  }

  CompletableFuture<T> start() {
    next(0);
    return result;
  }

  private void next(int conflicts) {
    if (!schedule.next(conflicts, () -> run(conflicts))) {
      fail(
          new FlotillaException(
              FlotillaException.Code.BUSY,
              "other writers changed the keys that the transaction read, in all "
                  + conflicts
                  + " runs"));
    }
  }

  private void run(int conflicts) {
    if (result.isDone()) {
      return;
    }
    TransactionScope scope = new TransactionScope(store);
    var unused =
        CompletableFuture.completedFuture(scope)
            .thenCompose(function)
            .whenComplete(
                (value, failure) -> {
                  List<Write> writes = scope.end();
                  if (failure == null) {
                    commit(scope.compares(), writes, conflicts, () -> result.complete(value));
                  } else if (causeOf(failure) instanceof FlotillaException) {
                    fail(failure);
                  } else {
                    // The function may have failed only because its reads were of different
                    // moments.
                    commit(scope.compares(), List.of(), conflicts, () -> fail(failure));
                  }
                });
  }

  private void commit(List<Compare> compares, List<Write> writes, int conflicts, Runnable done) {
    if (result.isDone()) {
      return;
    }
    if (writes.isEmpty() && compares.size() <= 1) {
      done.run();
      return;
    }
    CompletableFuture<TransactionResult> commit =
        store.transact(Transaction.when(compares).then(writes));
    Futures.onCancel(result, () -> commit.cancel(false));
    var unused =
        commit.whenComplete(
            (outcome, failure) -> {
              if (failure != null) {
                fail(failure);
              } else if (outcome.succeeded()) {
                done.run();
              } else {
                next(conflicts + 1);
              }
            });
  }

  private void fail(Throwable failure) {
    result.completeExceptionally(causeOf(failure));
  }

  private static Throwable causeOf(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }
}
