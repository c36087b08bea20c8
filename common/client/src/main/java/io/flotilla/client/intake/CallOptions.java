package io.flotilla.client.intake;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.CallListener;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.handoff.CallTrace;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.handoff.GuardedLoop;
import io.flotilla.client.request.Requests;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The settings in which the variants of one client differ.
 *
 * @param window the pending calls at which a caller waits, or one of the constants
 * @param executor completes the caller's futures; empty for the loop
 * @param failedWrite the first failure of a write since the last flush
 * @param trace of the observed call that these calls are parts of
 * @param hasConsistentReads see {@code KeyValueStore.withConsistentReads}
 */
public record CallOptions(
    long deadlineNanos,
    int window,
    Optional<Executor> executor,
    AtomicReference<Throwable> failedWrite,
    Listeners listeners,
    Optional<CallTrace> trace,
    boolean hasConsistentReads) {
  /** Above the client's limit, calls fail with BUSY. */
  static final int NO_WINDOW = 0;

  /** The calls are parts of a larger call, which paces them. */
  static final int ADMITTED = -1;

  /** The calls are parts of a bulk call. These are many, and so give way to other calls. */
  public static final int BULK = -2;

  public static CallOptions of(ClientConfig config) {
    return new CallOptions(
        config.deadline().toNanos(),
        NO_WINDOW,
        Optional.empty(),
        new AtomicReference<>(),
        Listeners.NONE,
        Optional.empty(),
        config.consistentReads());
  }

  public CallOptions withDeadline(Duration deadline) {
    return new CallOptions(
        deadline.toNanos(), window, executor, failedWrite, listeners, trace, hasConsistentReads);
  }

  public CallOptions withWindow(int calls) {
    if (calls < 1) {
      throw Requests.invalid("a window holds at least one request");
    }
    return new CallOptions(
        deadlineNanos,
        calls,
        executor,
        new AtomicReference<>(),
        listeners,
        trace,
        hasConsistentReads);
  }

  public CallOptions withExecutor(Executor given) {
    return new CallOptions(
        deadlineNanos,
        window,
        Optional.of(given),
        failedWrite,
        listeners,
        trace,
        hasConsistentReads);
  }

  /** A caller that waits may occupy the executor's only thread. */
  public CallOptions withoutExecutor() {
    return new CallOptions(
        deadlineNanos, window, Optional.empty(), failedWrite, listeners, trace, hasConsistentReads);
  }

  public CallOptions withConsistentReads(boolean isOn) {
    return new CallOptions(deadlineNanos, window, executor, failedWrite, listeners, trace, isOn);
  }

  public CallOptions withListener(CallListener added) {
    return new CallOptions(
        deadlineNanos,
        window,
        executor,
        failedWrite,
        listeners.with(added),
        trace,
        hasConsistentReads);
  }

  /** The parts of an observed call count for it, and are not reported themselves. */
  public CallOptions within(CallTrace call) {
    return new CallOptions(
        deadlineNanos,
        window,
        executor,
        failedWrite,
        Listeners.NONE,
        Optional.of(call),
        hasConsistentReads);
  }

  public CallOptions forParts() {
    return forParts(ADMITTED);
  }

  public CallOptions forParts(int kind) {
    return new CallOptions(
        deadlineNanos,
        kind,
        Optional.empty(),
        new AtomicReference<>(),
        listeners,
        trace,
        hasConsistentReads);
  }

  /** The future of a call that has no timeout yet. */
  <T> CompletableFuture<T> newCall(EventLoop loop, boolean isWrite) {
    return isWrite
        ? GuardedLoop.newWrite(loop, GuardedLoop.NO_TIMEOUT, failedWrite)
        : loop.newFuture();
  }

  /** The future to give to the caller. */
  public <T> CompletableFuture<T> deliver(CompletableFuture<T> future) {
    return executor.isEmpty() ? future : Futures.map(future, value -> value, executor.get());
  }

  void writeFailed(Throwable failure) {
    failedWrite.compareAndSet(null, failure);
  }
}
