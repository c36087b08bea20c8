package io.flotilla.client;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.v1.Compare;
import io.flotilla.v1.Write;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * One call of {@link KeyValueStore#atomically}. Its steps run one after the other, on any thread.
 */
final class OptimisticTransaction<T> {
  /** Decides when the function runs. */
  interface Schedule {
    /** Starts {@code run} now or later. Returns false to give up instead. */
    boolean next(int conflicts, Runnable run);
  }

  /**
   * Where and when the function runs.
   *
   * @param loop the loop on which the function must not wait for a read
   * @param runs executes the function
   * @param deliveries completes its reads
   */
  record Setting(Schedule schedule, EventLoop loop, Executor runs, Executor deliveries) {}

  private final KeyValueStore store;
  private final Function<TransactionScope, ? extends CompletionStage<T>> function;
  private final Setting setting;
  private final CompletableFuture<T> result;

  OptimisticTransaction(
      KeyValueStore store,
      Function<TransactionScope, ? extends CompletionStage<T>> function,
      Setting setting,
      CompletableFuture<T> result) {
    this.store = store;
    this.function = function;
    this.setting = setting;
    this.result = result;
  }

  CompletableFuture<T> start() {
    next(0);
    return result;
  }

  private void next(int conflicts) {
    if (!setting
        .schedule()
        .next(conflicts, () -> Futures.execute(setting.runs(), () -> run(conflicts)))) {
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
    RunStages stages = new RunStages(setting.loop());
    TransactionScope scope = new TransactionScope(store, setting.deliveries(), stages);
    var unused =
        CompletableFuture.completedFuture(scope)
            .thenCompose(function)
            .whenComplete(
                (value, failure) -> {
                  if (failure == null) {
                    var unusedEnd =
                        stages.ended().thenRun(() -> ended(scope, stages, conflicts, value));
                  } else {
                    failed(scope, conflicts, failure);
                  }
                  stages.leave();
                });
  }

  private void ended(TransactionScope scope, RunStages stages, int conflicts, T value) {
    Optional<Throwable> lost = stages.lostFailure();
    if (lost.isPresent()) {
      failed(scope, conflicts, lost.get());
    } else {
      commit(scope.compares(), scope.writes(), conflicts, () -> result.complete(value));
    }
  }

  private void failed(TransactionScope scope, int conflicts, Throwable failure) {
    if (causeOf(failure) instanceof FlotillaException) {
      fail(failure);
    } else {
      // The function may have failed only because its reads were of different moments.
      commit(scope.compares(), List.of(), conflicts, () -> fail(failure));
    }
  }

  private void commit(List<Compare> compares, List<Write> writes, int conflicts, Runnable done) {
    if (result.isDone()) {
      return;
    }
    if (writes.isEmpty() && compares.size() <= 1) {
      done.run();
      return;
    }
    CompletableFuture<TransactionResult> commit;
    try {
      commit = store.transact(Transaction.when(compares).then(writes));
    } catch (RuntimeException ofAWrapper) {
      fail(ofAWrapper);
      return;
    }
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
