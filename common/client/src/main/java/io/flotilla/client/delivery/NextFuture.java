package io.flotilla.client.delivery;

import io.flotilla.base.runtime.BriefLock;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.LoopFuture;
import io.flotilla.client.watch.Watch;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/**
 * The future of {@link Watch#next}, or a stage of it. It knows whether anyone awaits it. A future
 * whose wait has ended stays incomplete, so its holder may await it again. Any thread.
 */
final class NextFuture<T> extends LoopFuture<T> {
  private final EventLoop loop;
  private final NextCall call;
  private final List<NextFuture<?>> stages = new CopyOnWriteArrayList<>();
  private final AtomicInteger blocked = new AtomicInteger();

  /** The dependents that are not in {@link #stages}, and that nobody is taken to await. */
  private final AtomicInteger idleDependents = new AtomicInteger();

  /** A last stage is a callback, until a wait for it ends without a result. */
  private volatile boolean isCallback;

  NextFuture(EventLoop loop, NextCall call) {
    super(loop);
    this.loop = loop;
    this.call = call;
  }

  boolean isAwaited() {
    return isOpen()
        && (blocked.get() > 0
            || (stages.isEmpty() ? isCallback : stages.stream().anyMatch(NextFuture::isAwaited))
            || foreignDependents() > idleDependents.get());
  }

  /** Whether it is awaited in a way whose end this class notices. */
  boolean isAwaitedOpenly() {
    return isOpen()
        && (blocked.get() > 0
            || (stages.isEmpty()
                ? isCallback
                : stages.stream().anyMatch(NextFuture::isAwaitedOpenly)));
  }

  boolean isOpen() {
    return !super.isDone();
  }

  /** Stops counting the present foreign dependents, whose timeouts cannot be seen from here. */
  void supersede() {
    idleDependents.set(Math.max(0, foreignDependents() - blocked.get()));
  }

  /** Those of {@code anyOf}, {@code allOf} and other futures, which call no method of this one. */
  private int foreignDependents() {
    return getNumberOfDependents() - stages.size();
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    call.seen(this);
    // Also after the changes have come: they may be on their way through an earlier stage.
    NextFuture<U> stage = new NextFuture<>(loop, call);
    stage.isCallback = true;
    stages.add(stage);
    call.awaited();
    return stage;
  }

  @Override
  public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
    CompletableFuture<T> stage = super.whenComplete(action);
    // The JDK's timeouts add a stage that only stops their timer.
    if (action.getClass().getNestHost() == CompletableFuture.class
        && stage instanceof NextFuture<?> timer) {
      idleDependents.incrementAndGet();
      stages.removeIf(each -> each == timer);
    }
    return stage;
  }

  @Override
  public T join() {
    block();
    try {
      return super.join();
    } finally {
      unblock();
    }
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    try {
      block();
      try {
        return super.get();
      } finally {
        unblock();
      }
    } catch (InterruptedException interrupt) {
      return resultDespite(interrupt);
    }
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      block();
      try {
        return super.get(timeout, unit);
      } finally {
        unblock();
      }
    } catch (InterruptedException interrupt) {
      return resultDespite(interrupt);
    } catch (TimeoutException late) {
      if (isOpen()) {
        throw late;
      }
      return super.get();
    }
  }

  @Override
  public T getNow(T valueIfAbsent) {
    block();
    unblock();
    return super.getNow(valueIfAbsent);
  }

  @Override
  public boolean isDone() {
    if (isOpen()) {
      call.offer(this::isOpen);
    }
    call.seen(this);
    return !isOpen();
  }

  @Override
  public boolean isCompletedExceptionally() {
    return isDone() && super.isCompletedExceptionally();
  }

  @Override
  public boolean isCancelled() {
    return isDone() && super.isCancelled();
  }

  @Override
  public State state() {
    return isDone() ? super.state() : State.RUNNING;
  }

  @Override
  public T resultNow() {
    var _ = isDone();
    return super.resultNow();
  }

  @Override
  public Throwable exceptionNow() {
    var _ = isDone();
    return super.exceptionNow();
  }

  @Override
  public boolean complete(T value) {
    return call.betweenOffers(() -> super.complete(value));
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    return call.betweenOffers(() -> super.completeExceptionally(failure));
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    return call.betweenOffers(() -> super.cancel(mayInterrupt));
  }

  /** Runs the stages that have not started, if the future is complete. */
  void runOtherStages() {
    if (!isOpen()) {
      super.complete(null);
    }
  }

  private void block() {
    blocked.incrementAndGet();
    if (!isDone()) {
      call.awaited();
    }
  }

  private void unblock() {
    isCallback = false;
    blocked.decrementAndGet();
    // An offer that has seen this wait ends first, so that the caller gets its changes.
    if (isOpen()) {
      call.betweenOffers(this::isOpen);
    }
    call.seen(this);
  }

  /** Changes that were taken during an interrupt must reach the caller. */
  private T resultDespite(InterruptedException interrupt)
      throws InterruptedException, ExecutionException {
    if (isOpen()) {
      throw interrupt;
    }
    BriefLock.keepInterrupt();
    return super.get();
  }
}
