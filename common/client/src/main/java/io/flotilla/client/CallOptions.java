package io.flotilla.client;

import io.flotilla.client.handoff.Futures;
import io.flotilla.client.request.Requests;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The settings in which the views of one client differ.
 *
 * @param window the pending calls at which a caller waits, or one of the two constants
 * @param executor completes the caller's futures; empty for the loop
 * @param failedWrite the first failure of a write since the last flush
 */
record CallOptions(
    long deadlineNanos,
    int window,
    Optional<Executor> executor,
    AtomicReference<Throwable> failedWrite) {
  /** Above the client's limit, calls fail with BUSY. */
  static final int NO_WINDOW = 0;

  /** The calls are parts of a bulk call, which paces them. */
  static final int ADMITTED = -1;

  static CallOptions of(ClientConfig config) {
    return new CallOptions(
        config.deadline().toNanos(), NO_WINDOW, Optional.empty(), new AtomicReference<>());
  }

  CallOptions withDeadline(Duration deadline) {
    ClientConfig.checkDeadline(deadline);
    return new CallOptions(deadline.toNanos(), window, executor, failedWrite);
  }

  CallOptions withWindow(int calls) {
    if (calls < 1) {
      throw Requests.invalid("a window holds at least one call");
    }
    return new CallOptions(deadlineNanos, calls, executor, new AtomicReference<>());
  }

  CallOptions withExecutor(Executor given) {
    return new CallOptions(deadlineNanos, window, Optional.of(given), failedWrite);
  }

  /** A caller that waits may occupy the executor's only thread. */
  CallOptions withoutExecutor() {
    return new CallOptions(deadlineNanos, window, Optional.empty(), failedWrite);
  }

  CallOptions forParts() {
    return new CallOptions(deadlineNanos, ADMITTED, Optional.empty(), new AtomicReference<>());
  }

  /** The future to give to the caller. */
  <T> CompletableFuture<T> deliver(CompletableFuture<T> future) {
    return executor.isEmpty() ? future : Futures.map(future, value -> value, executor.get());
  }

  void writeFailed(Throwable failure) {
    failedWrite.compareAndSet(null, failure);
  }
}
