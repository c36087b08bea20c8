package io.flotilla.base.runtime;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A future whose stages run as a {@linkplain EventLoop#runContinuation continuation} of its loop. A
 * task only decides the result, and the future completes after that task. Any other caller
 * completes it at once.
 */
public class DeferredFuture<T> extends LoopFuture<T> {
  /** Completes the future. Running it again runs the stages that have not started. */
  public interface Result extends Runnable {}

  private final AtomicReference<Result> decided = new AtomicReference<>();

  /** An incomplete future of {@code loop}. */
  public DeferredFuture(EventLoop loop) {
    super(loop);
  }

  @Override
  public boolean complete(T value) {
    return decide(() -> {
      super.complete(value);
      stagesHaveRun();
    });
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    Objects.requireNonNull(failure);
    return decide(() -> {
      super.completeExceptionally(failure);
      stagesHaveRun();
    });
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    return decide(() -> {
      super.cancel(mayInterrupt);
      stagesHaveRun();
    })
        || isCancelled();
  }

  /** Nobody waits for this future any longer. It may be called more than once. */
  protected void stagesHaveRun() {}

  private boolean decide(Result result) {
    Result earlier = decided.compareAndExchange(null, result);
    boolean isFirst = earlier == null && !isDone();
    loop().runContinuation(earlier == null ? result : earlier);
    return isFirst;
  }
}
