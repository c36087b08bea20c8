package io.flotilla.client.handoff;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What the JDK's futures lack. Above all, a dependent future of this class passes its cancellation
 * back to the call.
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
    forward(source, mapped, result, executor, unwanted -> {});
    onCancel(mapped, () -> source.cancel(false));
    return mapped;
  }

  /** Completes {@code mapped} after {@code source}, or gives the value to {@code onUnwanted}. */
  public static <S, T> void forward(
      CompletableFuture<S> source,
      CompletableFuture<T> mapped,
      Function<S, T> result,
      Executor executor,
      Consumer<S> onUnwanted) {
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
                      ? () -> {
                        if (!complete(mapped, () -> result.apply(value))) {
                          onUnwanted.accept(value);
                        }
                      }
                      : () -> mapped.completeExceptionally(failure);
              execute(executor, complete);
            });
  }

  /**
   * Completes {@code future} with a result, or with whatever its computation throws. That may be an
   * application's code, which must neither stop the loop nor leave the future open.
   *
   * @return whether the future has taken the result
   */
  public static <T> boolean complete(CompletableFuture<T> future, Supplier<T> result) {
    try {
      return future.complete(result.get());
    } catch (Throwable thrown) {
      future.completeExceptionally(thrown);
      return false;
    }
  }

  /** Completes when all calls have ended, with their results in the same order. */
  public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> calls) {
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> calls.stream().map(CompletableFuture::join).toList());
  }

  /** The failure itself, without the wrappers that dependent stages put around it. */
  public static Throwable causeOf(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? causeOf(cause) : failure;
  }

  /**
   * Continues in a task of {@code loop}. A future's own stages may run on other threads, and would
   * swallow a broken invariant.
   */
  public static <T> void continueOn(
      EventLoop loop,
      CompletableFuture<T> call,
      Consumer<T> onResult,
      Consumer<FlotillaException> onFailure) {
    var unused =
        call.whenComplete(
            (result, failure) ->
                loop.execute(
                    failure == null
                        ? () -> onResult.accept(result)
                        : () -> onFailure.accept(typed(failure))));
  }

  private static FlotillaException typed(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof FlotillaException known) {
        return known;
      }
    }
    return new FlotillaException(Code.UNKNOWN_OUTCOME, causeOf(failure).toString(), failure);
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
