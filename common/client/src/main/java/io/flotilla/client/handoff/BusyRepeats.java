package io.flotilla.client.handoff;

import io.flotilla.client.FlotillaException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Repeats the calls of one work with many keys, if they end with BUSY while others of them succeed.
 * Under a quota of requests, the calls that are under way together can need longer than a deadline,
 * and the work should then slow down instead of failing. Thread-safe.
 */
public final class BusyRepeats {
  /** Calls should wait only for this part of their deadline. */
  private static final int PARTS_OF_DEADLINE = 8;

  private static final int AT_ONCE_MIN = 8;

  private final AtomicLong successes = new AtomicLong();
  private volatile long atOnceMax = Long.MAX_VALUE;

  /** Starts a call. Cancelling the result cancels it. */
  public <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> start) {
    long before = successes.get();
    CompletableFuture<T> first = start.get();
    CompletableFuture<T> result = first.newIncompleteFuture();
    follow(first, before, start, result);
    return result;
  }

  /**
   * How many calls should be under way. More would only be refused, and take the turns of the
   * user's other calls, such as the renewals of its locks.
   */
  public long atOnceMax() {
    return atOnceMax;
  }

  private <T> void follow(
      CompletableFuture<T> call,
      long before,
      Supplier<CompletableFuture<T>> start,
      CompletableFuture<T> result) {
    Futures.onCancel(result, () -> call.cancel(false));
    Futures.whenDone(
        call,
        (value, failure) -> {
          long now = successes.get();
          if (failure == null) {
            successes.incrementAndGet();
            result.complete(value);
          } else if (isBusy(failure) && now > before && !result.isDone()) {
            atOnceMax = Math.max(AT_ONCE_MIN, (now - before) / PARTS_OF_DEADLINE);
            follow(start.get(), now, start, result);
          } else {
            result.completeExceptionally(Futures.causeOf(failure));
          }
        });
  }

  private static boolean isBusy(Throwable failure) {
    return Futures.causeOf(failure) instanceof FlotillaException known
        && known.code() == FlotillaException.Code.BUSY;
  }
}
