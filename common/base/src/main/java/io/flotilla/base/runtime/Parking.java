package io.flotilla.base.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Waits in which the calling thread does nothing else. Any thread.
 *
 * <p>The waits of a {@link CompletableFuture} are not of that kind. A thread of a {@link
 * ForkJoinPool} runs queued tasks in them, so the winner of a lock can lie beneath a task that
 * waits for the same lock. Any thread may run the stages that others have added to the future. And
 * when the pool has no spare thread left, the wait throws while its call goes on.
 *
 * <p>Just parking would not do: on two cores the common pool has one thread, and the holder of a
 * lock may need it. So the pool is asked for a spare thread, and the wait goes on without one if it
 * has none.
 */
public final class Parking {
  /** The nanoseconds of a wait without a time limit. */
  public static final long FOREVER = Long.MAX_VALUE;

  /** A call that parks its thread. */
  public interface Wait<T> {
    /** Waits, and returns what has come. */
    T run() throws InterruptedException;
  }

  private Parking() {}

  /** Runs {@code wait} once, and lets the pool of this thread, if any, replace it meanwhile. */
  public static <T> T managed(Wait<T> wait) throws InterruptedException {
    if (!(Thread.currentThread() instanceof ForkJoinWorkerThread)) {
      return wait.run();
    }
    Blocker<T> blocker = new Blocker<>(wait);
    try {
      ForkJoinPool.managedBlock(blocker);
      return blocker.result;
    } catch (RejectedExecutionException | InterruptedException failure) {
      if (blocker.hasBegun) {
        throw failure;
      }
      // The pool is full, or is stopping.
      return wait.run();
    }
  }

  /**
   * Waits until {@code future} is complete, or for {@code nanos}. Like the JDK's waits, it counts
   * as one dependent of the future until it ends, and it calls none of the future's methods.
   */
  public static void await(CompletableFuture<?> future, long nanos) throws InterruptedException {
    CompletableFuture<Boolean> givenUp = new CompletableFuture<>();
    CountDownLatch done = new CountDownLatch(1);
    try {
      var _ =
          CompletableFuture.anyOf(future, givenUp)
              .handle((_, _) -> {
                done.countDown();
                return true;
              });
      managed(() -> {
        if (nanos == FOREVER) {
          done.await();
          return true;
        }
        return done.await(nanos, TimeUnit.NANOSECONDS);
      });
    } finally {
      givenUp.complete(true);
    }
  }

  /** Waits until {@code future} is complete. An interrupt does not end the wait, and stays set. */
  public static void awaitUninterruptibly(CompletableFuture<?> future) {
    boolean wasInterrupted = false;
    try {
      while (true) {
        try {
          await(future, FOREVER);
          return;
        } catch (InterruptedException _) {
          wasInterrupted = true;
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static final class Blocker<T> implements ForkJoinPool.ManagedBlocker {
    private final Wait<T> wait;
    private boolean hasBegun;

    @SuppressWarnings("NullAway.Init")
    private T result;

    Blocker(Wait<T> wait) {
      this.wait = wait;
    }

    @Override
    public boolean block() throws InterruptedException {
      hasBegun = true;
      result = wait.run();
      return true;
    }

    @Override
    public boolean isReleasable() {
      return false;
    }
  }
}
