package io.flotilla.bench.measure;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/**
 * The figures of a closed loop of numbered calls, for loads that a {@link Load} cannot describe.
 */
record Timing(double rate, double p99Millis, double longestMillis) {
  private static final double NANOS_A_MILLI = 1e6;

  /** Makes so many calls. */
  static Timing ofCalls(long count, int outstanding, LongFunction<CompletableFuture<?>> call)
      throws IOException, InterruptedException {
    return of(number -> number < count, outstanding, call);
  }

  /** Makes calls for so long. */
  static Timing ofSeconds(double seconds, int outstanding, LongFunction<CompletableFuture<?>> call)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    return of(number -> Driver.secondsSince(start) < seconds, outstanding, call);
  }

  private static Timing of(
      LongPredicate goesOn, int outstanding, LongFunction<CompletableFuture<?>> call)
      throws IOException, InterruptedException {
    Semaphore room = new Semaphore(outstanding);
    Histogram nanos = new SynchronizedHistogram(3);
    AtomicReference<Throwable> failed = new AtomicReference<>();
    long start = System.nanoTime();
    for (long number = 0; goesOn.test(number) && failed.get() == null; number++) {
      take(room, 1);
      long sent = System.nanoTime();
      var unused =
          call.apply(number)
              .whenComplete(
                  (answer, failure) -> {
                    nanos.recordValue(System.nanoTime() - sent);
                    if (failure != null) {
                      failed.set(failure);
                    }
                    room.release();
                  });
    }
    take(room, outstanding);
    if (failed.get() != null) {
      throw new IOException("a call failed", failed.get());
    }
    return new Timing(
        nanos.getTotalCount() / Driver.secondsSince(start),
        nanos.getValueAtPercentile(99) / NANOS_A_MILLI,
        nanos.getMaxValue() / NANOS_A_MILLI);
  }

  private static void take(Semaphore room, int calls) throws IOException, InterruptedException {
    if (!room.tryAcquire(calls, 2, TimeUnit.MINUTES)) {
      throw new IOException("a call got no answer");
    }
  }
}
