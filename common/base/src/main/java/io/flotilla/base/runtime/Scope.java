package io.flotilla.base.runtime;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

/**
 * The part of a loop's work that ends together, such as a role or a leadership. Its owner gives it
 * to its parts as their loop. After {@link #close}, none of their timers fires, so they need no
 * flag for it. Tasks still run, because they may have to answer a caller. Owned by the loop.
 */
public final class Scope implements EventLoop {
  private final EventLoop loop;
  private final ArrayDeque<Runnable> closers = new ArrayDeque<>();
  private boolean isClosed;

  public Scope(EventLoop loop) {
    this.loop = loop;
  }

  /** Runs {@code closer} at the close, before the ones that were added earlier. */
  public void onClose(Runnable closer) {
    if (isClosed) {
      closer.run();
    } else {
      closers.push(closer);
    }
  }

  public boolean isClosed() {
    return isClosed;
  }

  public void close() {
    isClosed = true;
    while (!closers.isEmpty()) {
      closers.pop().run();
    }
  }

  @Override
  public Timeout schedule(long delayNanos, Runnable task) {
    return loop.schedule(
        delayNanos,
        () -> {
          if (!isClosed) {
            task.run();
          }
        });
  }

  @Override
  public long nanoTime() {
    return loop.nanoTime();
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }

  @Override
  public void executeUnordered(Runnable task) {
    loop.executeUnordered(task);
  }

  @Override
  public boolean inLoop() {
    return loop.inLoop();
  }

  @Override
  public void runContinuation(Runnable continuation) {
    loop.runContinuation(continuation);
  }

  @Override
  public void reportError(Error error) {
    loop.reportError(error);
  }

  @Override
  public <T> CompletableFuture<T> newFuture() {
    return loop.newFuture();
  }
}
