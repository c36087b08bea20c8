package io.flotilla.copies.mirror;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.handoff.Futures;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Loops and branches of asynchronous steps. */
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

  /** Takes {@code step} for one item after the other. */
  static <T> CompletableFuture<Void> each(
      EventLoop loop, Iterator<T> items, Function<T, CompletableFuture<Void>> step) {
    return items.hasNext()
        ? repeat(loop, () -> step.apply(items.next()).thenApply(done -> items.hasNext()))
        : done();
  }

  /** Continues with {@code instead} if a cluster fails {@code work} in an expected way. */
  static <T> CompletableFuture<T> onFailure(
      CompletableFuture<T> work,
      Predicate<FlotillaException> isExpected,
      Function<FlotillaException, CompletableFuture<T>> instead) {
    return work.exceptionallyCompose(
        thrown -> Primary.reasonOf(thrown).filter(isExpected).map(instead).orElse(work));
  }

  /** Answers {@code instead} if {@code call} fails with {@code code}. */
  static <T> CompletableFuture<T> orElse(CompletableFuture<T> call, Code code, T instead) {
    return onFailure(
        call,
        failure -> failure.code() == code,
        failure -> CompletableFuture.completedFuture(instead));
  }

  static CompletableFuture<Void> done() {
    return CompletableFuture.completedFuture(null);
  }
}
