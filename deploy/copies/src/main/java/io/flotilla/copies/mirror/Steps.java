package io.flotilla.copies.mirror;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.handoff.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Loops of asynchronous steps. */
final class Steps {
  private Steps() {}

  /** Repeats {@code step} while it answers true. Neither the stack nor a chain of futures grows. */
  static CompletableFuture<Void> repeat(EventLoop loop, Supplier<CompletableFuture<Boolean>> step) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    next(loop, step, end);
    return end;
  }

  private static void next(
      EventLoop loop, Supplier<CompletableFuture<Boolean>> step, CompletableFuture<Void> end) {
    var unused =
        done()
            .thenCompose(begun -> step.get())
            .whenComplete(
                (goesOn, failure) -> {
                  if (failure != null) {
                    end.completeExceptionally(Futures.causeOf(failure));
                  } else if (goesOn) {
                    loop.execute(() -> next(loop, step, end));
                  } else {
                    end.complete(null);
                  }
                });
  }

  static CompletableFuture<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
