package io.flotilla.base.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A future that a loop completes, and that the same loop therefore may not wait for. */
public class LoopFuture<T> extends ParkingFuture<T> {
  private final EventLoop loop;

  /** An incomplete future of {@code loop}. */
  protected LoopFuture(EventLoop loop) {
    this.loop = loop;
  }

  /** The loop that completes this future. */
  public final EventLoop loop() {
    return loop;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new LoopFuture<>(loop);
  }

  @Override
  public T join() {
    refuseDeadlock();
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    refuseDeadlock();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    refuseDeadlock();
    return super.get(timeout, unit);
  }

  private void refuseDeadlock() {
    if (!isDone() && loop.inLoop()) {
      throw new IllegalStateException(
          "join() or get() in a continuation would block the thread that completes the call;"
              + " use thenCompose or an Async stage. The call itself goes on");
    }
  }
}
