package io.flotilla.client.intake;

import io.flotilla.base.runtime.BriefLock;
import io.flotilla.base.runtime.DeferredFuture;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.atomically.CurrentRun;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.handoff.PendingLimit;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Counts the pending calls of a client, and delays or refuses those above its limit. Any thread.
 */
public final class CallAdmission {
  private static final long PENDING_BYTES_MAX = 256L << 20;

  private final EventLoop loop;
  private final PendingLimit pending;

  public CallAdmission(EventLoop loop, int callsMax) {
    this.loop = loop;
    this.pending = new PendingLimit(callsMax, PENDING_BYTES_MAX);
  }

  /** Takes room for a call, or throws BUSY or INTERRUPTED. */
  private void enter(CallOptions options, int bytes) {
    if (options.window() == CallOptions.ADMITTED || options.window() == CallOptions.BULK) {
      pending.force(bytes);
    } else if (options.window() != CallOptions.NO_WINDOW && mayWait()) {
      await(bytes, options.window());
    } else if (!pending.tryAcquire(bytes)) {
      throw new FlotillaException(
          FlotillaException.Code.BUSY,
          "the client's limit on pending requests or bytes is reached");
    }
  }

  /**
   * Takes room like {@link #enter}, and runs {@code handOver}, which gives the call to the loop. An
   * error in between would leave the room taken for ever.
   */
  <T> T start(CallOptions options, int bytes, Supplier<T> handOver) {
    try {
      enter(options, bytes);
      return handOver.get();
    } catch (Error error) {
      loop.reportError(error);
      throw error;
    }
  }

  /** A call on the stack of a transaction could wait for ever for the place that that one has. */
  private boolean mayWait() {
    return !loop.inLoop() && !CurrentRun.isWaiting();
  }

  private void await(int bytes, int window) {
    try {
      pending.acquire(bytes, window);
    } catch (InterruptedException interrupt) {
      BriefLock.keepInterrupt();
      throw new FlotillaException(
          FlotillaException.Code.INTERRUPTED,
          "the thread was interrupted while it waited for its window; nothing was changed");
    }
  }

  /** Ends all waits for a window, because no pending call will leave any longer. */
  public void admitAll() {
    pending.lift();
  }

  void leave(int bytes) {
    pending.release(bytes);
  }

  /** Only checks for room, for a call whose parts are counted themselves. */
  void check(CallOptions options) {
    enter(options, 0);
    leave(0);
  }

  boolean hasRoomForBulk() {
    return pending.hasRoomForBulk();
  }

  /** Starts {@code call} if there is room, and counts it as one pending call until it ends. */
  public <T> CompletableFuture<T> counted(
      CallOptions options, Supplier<CompletableFuture<T>> call) {
    try {
      return start(options, 0, () -> leavingAfter(call));
    } catch (FlotillaException busy) {
      return failed(busy);
    }
  }

  private <T> CompletableFuture<T> leavingAfter(Supplier<CompletableFuture<T>> call) {
    CompletableFuture<T> result;
    try {
      result = call.get();
    } catch (FlotillaException invalid) {
      result = failed(invalid);
    }
    // The caller's continuations must find the room already free.
    return Futures.map(
        result,
        value -> value,
        complete -> {
          leave(0);
          complete.run();
        });
  }

  private <T> CompletableFuture<T> failed(FlotillaException failure) {
    CompletableFuture<T> result = new DeferredFuture<>(loop);
    result.completeExceptionally(failure);
    return result;
  }
}
