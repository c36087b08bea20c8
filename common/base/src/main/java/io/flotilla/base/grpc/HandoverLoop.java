package io.flotilla.base.grpc;

import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadIoEventLoop;
import io.grpc.netty.shaded.io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A Netty loop that runs an application's continuations, and moves to a new thread if one blocks.
 *
 * <p>Continuations run between tasks, where no state of Netty, gRPC or the client is half changed.
 * Meanwhile no thread owns the loop, so a continuation reaches it only through the task queue.
 * Afterwards its thread takes the loop back, unless the {@link BlockWatchdog} has replaced it. A
 * separate thread for continuations would cost two wake-ups for each call.
 */
final class HandoverLoop extends SingleThreadIoEventLoop {
  /** One run of a continuation. */
  record Running(Thread thread, Runnable continuation) {}

  private final ThreadFactory threads;
  private final BlockWatchdog watchdog = new BlockWatchdog(this);
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** The owning thread, or a {@link Running} continuation. */
  private final AtomicReference<Object> holder = new AtomicReference<>();

  /** Belongs to the owner. It is emptied before the next task, so one task's results bound it. */
  private final ArrayDeque<Runnable> continuations = new ArrayDeque<>();

  HandoverLoop(ThreadFactory threads, IoHandlerFactory io, long tasksMillisMax) {
    super(null, threads, io, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), tasksMillisMax);
    this.threads = threads;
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

  /** Continues on a new thread, unless {@code blocked} returns first. Any thread. */
  void replace(Running blocked) {
    threads.newThread(() -> takeOver(blocked)).start();
  }

  @Override
  protected void run() {
    holder.set(Thread.currentThread());
    serve();
    // Netty cleans up on its first thread, when this method returns.
    ended.join();
    holder.set(Thread.currentThread());
  }

  @Override
  protected Runnable pollTask() {
    runContinuations();
    return super.pollTask();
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
      runContinuations();
      super.run();
    } catch (Replaced replaced) {
      watchdog.returned();
    } finally {
      if (inEventLoop()) {
        ended.complete(null);
      }
    }
  }

  private void runContinuations() {
    while (!continuations.isEmpty()) {
      Running running = new Running(Thread.currentThread(), continuations.remove());
      holder.set(running);
      watchdog.start();
      safeExecute(running.continuation());
      if (!holder.compareAndSet(running, running.thread())) {
        throw new Replaced();
      }
    }
  }

  /** Takes a replaced thread out of Netty's methods. */
  private static final class Replaced extends RuntimeException {}
}
