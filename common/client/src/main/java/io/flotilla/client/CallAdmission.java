package io.flotilla.client;

import io.flotilla.base.runtime.BriefLock;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.atomically.CurrentRun;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.handoff.PendingLimit;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Counts the pending calls of a client, and delays or refuses those above its limit. Any thread.
 */
final class CallAdmission {
  private static final long PENDING_BYTES_MAX = 256L << 20;

  private final EventLoop loop;
  private final PendingLimit pending;

  CallAdmission(EventLoop loop, int callsMax) {
    this.loop = loop;
    this.pending = new PendingLimit(callsMax, PENDING_BYTES_MAX);
  }

  /** Takes room for a call, or throws BUSY or INTERRUPTED. */
  void enter(CallOptions options, int bytes) {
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

  /** A transaction inside another could wait for ever for the place that the outer one has. */
  private boolean mayWait() {
    return !loop.inLoop() && !CurrentRun.isApart();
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
  <T> CompletableFuture<T> counted(CallOptions options, Supplier<CompletableFuture<T>> call) {
    try {
      enter(options, 0);
    } catch (FlotillaException busy) {
      return failed(busy);
    }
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
    CompletableFuture<T> result = loop.newFuture();
    result.completeExceptionally(failure);
    return result;
  }
}
