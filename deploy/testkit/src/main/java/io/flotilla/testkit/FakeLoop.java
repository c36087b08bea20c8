package io.flotilla.testkit;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import io.flotilla.client.atomically.CurrentRun;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Runs one task at a time, on the thread of a caller. Its time is the fake's. A timer is due by
 * either that clock or the real one, because a test may advance or wait. Any thread.
 */
final class FakeLoop implements EventLoop {
  private record Due(Instant time, long number) {}

  private final EventLoop real;
  private final InstantSource clock;
  private final Instant start;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicReference<Thread> runner = new AtomicReference<>();
  private final AtomicLong numbers = new AtomicLong();
  private final ConcurrentSkipListMap<Due, Runnable> timers =
      new ConcurrentSkipListMap<>(Comparator.comparing(Due::time).thenComparingLong(Due::number));

  FakeLoop(EventLoop real, InstantSource clock) {
    this.real = real;
    this.clock = clock;
    this.start = clock.instant();
  }

  /** Moves the clock by {@code pass}, and stops at each timer on the way. */
  void advance(Duration time, Consumer<Duration> pass) {
    Instant end = clock.instant().plus(time);
    for (Map.Entry<Due, Runnable> first = timers.firstEntry();
        first != null && !first.getKey().time().isAfter(end);
        first = timers.firstEntry()) {
      pass.accept(until(first.getKey().time()));
      first.getValue().run();
    }
    pass.accept(until(end));
  }

  @Override
  public long nanoTime() {
    return TimeUnit.NANOSECONDS.convert(Duration.between(start, clock.instant()));
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    while (!tasks.isEmpty() && runner.compareAndSet(null, Thread.currentThread())) {
      try {
        for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
          run(next);
        }
      } finally {
        runner.set(null);
      }
    }
  }

  /** A client has a thread for these tasks, so they are no part of the caller's transaction. */
  private static void run(Runnable task) {
    CurrentRun.execute(Optional.empty(), task);
  }

  @Override
  public Timeout schedule(long delayNanos, Runnable task) {
    Due due = new Due(clock.instant().plusNanos(delayNanos), numbers.incrementAndGet());
    CompletableFuture<Boolean> fired = new CompletableFuture<>();
    Runnable fire = () -> fired.complete(true);
    timers.put(due, fire);
    Timeout realTimer = real.schedule(delayNanos, fire);
    var _ =
        fired.thenAccept(isDue -> {
          realTimer.cancel();
          timers.remove(due);
          if (isDue) {
            execute(task);
          }
        });
    return () -> fired.complete(false);
  }

  @Override
  public boolean inLoop() {
    return Thread.currentThread().equals(runner.get()) || real.inLoop();
  }

  private Duration until(Instant time) {
    Duration left = Duration.between(clock.instant(), time);
    return left.isNegative() ? Duration.ZERO : left;
  }
}
