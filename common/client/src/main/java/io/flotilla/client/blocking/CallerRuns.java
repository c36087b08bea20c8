package io.flotilla.client.blocking;

import io.flotilla.client.KeyValueStore;
import io.flotilla.client.TransactionScope;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;

/**
 * One call of {@link BlockingStore#atomically}. The store decides when the function runs, and this
 * class brings each run to the thread that waits.
 */
final class CallerRuns<T> {
  private record Run<T>(TransactionScope scope, CompletableFuture<T> end) {}

  /** An empty element says that the transaction has ended. */
  private final BlockingQueue<Optional<Run<T>>> runs = new LinkedBlockingQueue<>();

  private final Function<TransactionScope, T> function;

  /** Whether the last run has returned, so that its commit may be under way. */
  private boolean hasReturned;

  CallerRuns(Function<TransactionScope, T> function) {
    this.function = function;
  }

  T runIn(KeyValueStore store) {
    CompletableFuture<T> result = store.atomically(this::handOver);
    var unused = result.whenComplete((value, failure) -> runs.add(Optional.empty()));
    try {
      for (Optional<Run<T>> next = runs.take(); next.isPresent(); next = runs.take()) {
        run(next.get());
      }
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      if (result.cancel(false)) {
        throw hasReturned ? Waits.interruptedWrite() : Waits.interrupted();
      }
    }
    try {
      return result.join();
    } catch (CompletionException failed) {
      throw Waits.unwrapped(failed);
    }
  }

  private CompletableFuture<T> handOver(TransactionScope scope) {
    Run<T> run = new Run<>(scope, new CompletableFuture<>());
    runs.add(Optional.of(run));
    return run.end();
  }

  private void run(Run<T> run) {
    hasReturned = false;
    try {
      T value = run.scope().asCurrent(() -> function.apply(run.scope()));
      if (Thread.currentThread().isInterrupted()) {
        throw Waits.interrupted();
      }
      hasReturned = true;
      run.end().complete(value);
    } catch (Throwable thrown) {
      // The wrapper keeps a CancellationException or CompletionException of the function as it is.
      run.end().completeExceptionally(new CompletionException(thrown));
    }
  }
}
