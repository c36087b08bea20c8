package io.flotilla.base.grpc;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.LoopFuture;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A future whose stages never run inside a task of its loop. A task only decides the result, and
 * the future completes after that task. Any other caller completes it at once.
 */
final class DeferredFuture<T> extends LoopFuture<T> {
  /** Completes the future. Running it again runs the stages that have not started. */
  interface Result extends Runnable {}

  private final HandoverLoop handover;
  private final AtomicReference<Result> decided = new AtomicReference<>();

  DeferredFuture(EventLoop loop, HandoverLoop handover) {
    super(loop);
    this.handover = handover;
  }

  @Override
  public boolean complete(T value) {
    return decide(() -> super.complete(value));
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    Objects.requireNonNull(failure);
    return decide(() -> super.completeExceptionally(failure));
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    return decide(() -> super.cancel(mayInterrupt)) || isCancelled();
  }

  private boolean decide(Result result) {
    Result earlier = decided.compareAndExchange(null, result);
    boolean isFirst = earlier == null && !isDone();
    handover.runContinuation(earlier == null ? result : earlier);
    return isFirst;
  }
}
