package io.flotilla.base.grpc;

import com.google.common.util.concurrent.Uninterruptibles;
import io.flotilla.base.runtime.DeferredFuture;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadIoEventLoop;
import io.grpc.netty.shaded.io.netty.util.concurrent.RejectedExecutionHandlers;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A Netty loop that runs an application's continuations, and moves to a new thread if one blocks.
 *
 * <p>Continuations run between tasks, where no state of Netty, gRPC or the client is half changed.
 * Meanwhile no thread owns the loop, so a continuation reaches it only through the task queue.
 * Afterwards its thread takes the loop back, unless the {@link BlockWatchdog} has replaced it. A
 * separate thread for continuations would cost two wake-ups for each call.
 *
 * <p>Netty logs an error of a task and goes on, and an error outside a task ends its thread without
 * a word. This loop reports both to its owner, and runs on so that its sockets can be closed.
 */
final class HandoverLoop extends SingleThreadIoEventLoop {
  /** One run of a continuation. */
  record Running(Thread thread, Runnable continuation) {}

  private static final long ERROR_PAUSE_NANOS = 10_000_000;

  private final ThreadFactory threads;
  private final Consumer<Throwable> onError;
  private final BlockWatchdog watchdog = new BlockWatchdog(this);
  private final Replaced replaced = new Replaced();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Netty's own thread, which is the last to end. */
  private final CompletableFuture<Thread> first = new CompletableFuture<>();

  /** The owning thread, or a {@link Running} continuation. */
  private final AtomicReference<Object> holder = new AtomicReference<>();

  /**
   * Belongs to the owner. It is emptied before the next task, so one task's results bound it. An
   * {@code ArrayDeque} would lose all of them if the heap had no room for its growth.
   */
  private final Deque<Runnable> continuations = new ConcurrentLinkedDeque<>();

  HandoverLoop(
      ThreadFactory threads,
      IoHandlerFactory io,
      long tasksMillisMax,
      Consumer<Throwable> onError) {
    super(null, threads, io, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), tasksMillisMax);
    this.threads = threads;
    this.onError = onError;
  }

  @Override
  public void execute(Runnable task) {
    try {
      super.execute(task);
    } catch (Error error) {
      onError.accept(error);
      throw error;
    }
  }

  @Override
  public boolean inEventLoop(Thread thread) {
    return thread.equals(holder.get());
  }

  /** Whether the loop waits for the caller, which is a continuation. */
  boolean inContinuation() {
    return holder.get() instanceof Running running
        && running.thread().equals(Thread.currentThread());
  }

  /** The continuation that the loop waits for. Any thread. */
  Optional<Running> running() {
    return holder.get() instanceof Running running ? Optional.of(running) : Optional.empty();
  }

  /** Runs {@code continuation} after the current task, or at once outside of tasks. Any thread. */
  void runContinuation(Runnable continuation) {
    if (inEventLoop() && !isShuttingDown()) {
      continuations.add(continuation);
    } else {
      continuation.run();
    }
  }

  /** Netty reports its termination while its thread still runs, and may load classes. */
  void awaitLastThread(Duration time) {
    if (isTerminated()) {
      var _ = first.thenAccept(thread -> Uninterruptibles.joinUninterruptibly(thread, time));
    }
  }

  /** Continues on a new thread, unless {@code blocked} returns first. Any thread. */
  void replace(Running blocked) {
    threads.newThread(() -> takeOver(blocked)).start();
  }

  @Override
  protected void run() {
    first.complete(Thread.currentThread());
    holder.set(Thread.currentThread());
    serve();
    // Netty cleans up on its first thread, when this method returns.
    ended.join();
    holder.set(Thread.currentThread());
  }

  @Override
  protected Runnable pollTask() {
    runContinuations();
    Runnable task = super.pollTask();
    return task == null ? task : () -> runReporting(task);
  }

  @Override
  protected boolean runAllTasks(long timeoutNanos) {
    boolean hasRun = super.runAllTasks(timeoutNanos);
    runContinuations();
    return hasRun;
  }

  private void takeOver(Running blocked) {
    if (holder.compareAndSet(blocked, Thread.currentThread())) {
      watchdog.replaced();
      if (blocked.continuation() instanceof DeferredFuture.Result result) {
        // The future's other stages must not wait for the blocked one.
        continuations.addFirst(result);
      }
      serve();
    }
  }

  private void serve() {
    try {
      while (!serveUntilError() && !isShuttingDown()) {
        LockSupport.parkNanos(ERROR_PAUSE_NANOS);
      }
    } catch (Replaced byAnotherThread) {
      watchdog.returned();
    } finally {
      if (inEventLoop()) {
        ended.complete(null);
      }
    }
  }

  /** Returns false after an error, and true when the loop has been shut down. */
  private boolean serveUntilError() {
    try {
      runContinuations();
      super.run();
      return true;
    } catch (Error error) {
      onError.accept(error);
      return false;
    }
  }

  private void runReporting(Runnable task) {
    try {
      task.run();
    } catch (Error error) {
      onError.accept(error);
    }
  }

  private void runContinuations() {
    while (!continuations.isEmpty()) {
      Running running = new Running(Thread.currentThread(), continuations.remove());
      holder.set(running);
      runWatched(running.continuation());
      if (!holder.compareAndSet(running, running.thread())) {
        throw replaced;
      }
    }
  }

  /** Throws nothing, because the thread must take the loop back afterwards. */
  private void runWatched(Runnable continuation) {
    try {
      watchdog.start();
      safeExecute(() -> runReporting(continuation));
    } catch (Error error) {
      onError.accept(error);
    }
  }

  /** Takes a replaced thread out of Netty's methods. It is made beforehand, when there is room. */
  private static final class Replaced extends RuntimeException {
    Replaced() {
      super(null, null, false, false);
    }
  }
}
