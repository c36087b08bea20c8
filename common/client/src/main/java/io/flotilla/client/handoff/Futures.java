package io.flotilla.client.handoff;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Dependent futures that pass their cancellation back to the call, which the JDK's stages do not.
 */
public final class Futures {
  private Futures() {}

  public static <S, T> CompletableFuture<T> map(
      CompletableFuture<S> source, Function<S, T> result) {
    return map(source, result, Runnable::run);
  }

  /** Completes on {@code executor}, or in place if it rejects the task. */
  public static <S, T> CompletableFuture<T> map(
      CompletableFuture<S> source, Function<S, T> result, Executor executor) {
    CompletableFuture<T> mapped = source.newIncompleteFuture();
    // The JDK runs this stage after the next one. If a stage of the mapped future blocks in there,
    // the loop's new thread comes here and runs the mapped future's other stages.
    var unusedResume =
        source.whenComplete(
            (value, failure) -> {
              if (mapped.isDone()) {
                mapped.complete(null);
              }
            });
    var unused =
        source.whenComplete(
            (value, failure) -> {
              Runnable complete =
                  failure == null
                      ? () -> mapped.complete(result.apply(value))
                      : () -> mapped.completeExceptionally(failure);
              execute(executor, complete);
            });
    onCancel(mapped, () -> source.cancel(false));
    return mapped;
  }

  /** Runs {@code task} on {@code executor}, or in place if it rejects the task. */
  public static void execute(Executor executor, Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException shutDown) {
      task.run();
    }
  }

  /** Gives {@code action} the failure of {@code future}, if it fails. */
  public static void onFailure(CompletableFuture<?> future, Consumer<Throwable> action) {
    var unused =
        future.whenComplete(
            (value, failure) -> {
              if (failure != null) {
                action.accept(failure);
              }
            });
  }

  public static void onCancel(CompletableFuture<?> future, Runnable action) {
    var unused =
        future.whenComplete(
            (value, failure) -> {
              if (future.isCancelled()) {
                action.run();
              }
            });
  }
}
