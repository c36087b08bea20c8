package io.flotilla.client;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.LoopFuture;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/**
 * The unfinished work of one run of {@code atomically}: the function, its reads, and every stage of
 * a read, whether the function has returned that stage or not. Any thread.
 */
final class RunStages {
  private static final long REVIEW_NANOS = 10_000_000;

  private final EventLoop loop;

  /** Starts with the function. It never rises from 0. */
  private final AtomicInteger open = new AtomicInteger(1);

  /** The JDK may complete a stage of a complete future without running the stage's dependents. */
  private final Queue<Stage<?>> silent = new ConcurrentLinkedQueue<>();

  private final Queue<Failed> failed = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  RunStages(EventLoop loop) {
    this.loop = loop;
  }

  /** Keeps the run open until {@link #leave}. False if it has ended. */
  boolean enter() {
    return open.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
  }

  void leave() {
    for (Stage<?> stage : silent) {
      stage.endIfDone();
    }
    countDown();
  }

  private void countDown() {
    if (open.decrementAndGet() == 0) {
      ended.complete(null);
    }
  }

  /** Completes when all work is done. */
  CompletableFuture<Void> ended() {
    return ended;
  }

  /** The failure of a stage that the function has neither handled nor passed on. */
  Optional<Throwable> lostFailure() {
    return failed.stream()
        .filter(each -> !each.stage().isObserved)
        .map(Failed::failure)
        .findFirst();
  }

  /**
   * @param fetch completes the read on the calling thread, which would otherwise wait for another
   *     thread of an executor that may have none
   */
  <T> CompletableFuture<T> newRead(Runnable fetch) {
    return new Stage<>(fetch);
  }

  /** A read, or a stage of one. */
  private final class Stage<T> extends LoopFuture<T> {
    private final Runnable fetch;
    private volatile boolean hasEnded;
    private volatile boolean isObserved;

    private Stage(Runnable fetch) {
      super(loop);
      this.fetch = fetch;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
      isObserved = true;
      Stage<U> stage = new Stage<>(fetch);
      if (enter()) {
        if (isDone()) {
          silent.add(stage);
          stage.review();
        } else {
          stage.endWhenDone(false);
        }
      }
      return stage;
    }

    /** The JDK's timeouts add a stage that only stops their timer, and that nobody can handle. */
    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
      boolean wasObserved = isObserved;
      CompletableFuture<T> stage = super.whenComplete(action);
      if (action.getClass().getNestHost() == CompletableFuture.class
          && stage instanceof RunStages.Stage<?> timer) {
        timer.isObserved = true;
        isObserved = wasObserved;
      }
      return stage;
    }

    /** {@code thenCompose} and {@code thenCombine} of other futures call this. */
    @Override
    public CompletableFuture<T> toCompletableFuture() {
      isObserved = true;
      return this;
    }

    @Override
    public T join() {
      await();
      return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
      await();
      return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException {
      isObserved = true;
      return super.get(timeout, unit);
    }

    private void await() {
      isObserved = true;
      if (!isDone() && !loop.inLoop()) {
        fetch.run();
      }
    }

    private void review() {
      if (!hasEnded) {
        loop.schedule(
            REVIEW_NANOS,
            () -> {
              loop.runContinuation(this::endIfDone);
              review();
            });
      }
    }

    private void endIfDone() {
      if (isDone() && silent.remove(this)) {
        endWhenDone(true);
      }
    }

    /** Unlike the stage's own methods, allOf makes no further stage of this class. */
    private void endWhenDone(boolean isSilent) {
      var unused =
          CompletableFuture.allOf(this).whenComplete((any, thrown) -> end(thrown, isSilent));
    }

    private void end(Throwable thrown, boolean isSilent) {
      hasEnded = true;
      if (thrown != null && !isCancelled()) {
        failed.add(new Failed(this, thrown));
      }
      if (isSilent) {
        countDown();
      } else {
        leave();
      }
    }
  }

  private record Failed(Stage<?> stage, Throwable failure) {}
}
