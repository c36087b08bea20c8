package io.flotilla.base.runtime;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs an application's continuations on the threads that submit them, in the order of a client's
 * loop: a task that another task submits runs after that one. Tasks of different threads run side
 * by side, so this loop owns no state. Timers have threads of their own. Any thread.
 */
public final class CallerLoop implements EventLoop {
  /**
   * A task that waits behind a blocked one then moves to another thread, as it does in a client.
   */
  private static final long HANDOVER_NANOS = 500_000_000;

  private static final ThreadLocal<Queue<Runnable>> WAITING = new ThreadLocal<>();

  /** Not the common pool, all of whose threads may be waiting for these tasks. */
  private static final Executor DUE_TASKS = Daemons.pool("flotilla-timer");

  /** A loop without tasks. */
  public CallerLoop() {}

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public void execute(Runnable task) {
    if (inLoop()) {
      enqueue(task);
      return;
    }
    Queue<Runnable> tasks = new ArrayDeque<>();
    WAITING.set(tasks);
    try {
      for (Runnable next = task; next != null; next = tasks.poll()) {
        next.run();
      }
    } finally {
      WAITING.remove();
    }
  }

  @Override
  public Timeout schedule(long delayNanos, Runnable task) {
    CompletableFuture<Boolean> due =
        new CompletableFuture<Boolean>().completeOnTimeout(true, delayNanos, TimeUnit.NANOSECONDS);
    // The task may block, which must not stop the JDK's one timer thread.
    var _ = due.thenRun(() -> DUE_TASKS.execute(() -> execute(task)));
    return () -> due.cancel(false);
  }

  @Override
  public boolean inLoop() {
    return WAITING.get() != null;
  }

  private void enqueue(Runnable task) {
    AtomicBoolean hasStarted = new AtomicBoolean();
    Runnable once =
        () -> {
          if (hasStarted.compareAndSet(false, true)) {
            task.run();
          }
        };
    Timeout handover = schedule(HANDOVER_NANOS, once);
    WAITING
        .get()
        .add(() -> {
          handover.cancel();
          once.run();
        });
  }
}
