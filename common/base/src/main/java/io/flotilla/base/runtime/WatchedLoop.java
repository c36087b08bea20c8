package io.flotilla.base.runtime;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * A loop that runs an application's continuations, with a watchdog for those that block it. Any
 * thread.
 *
 * <p>{@link LoopFuture} cannot see a wait on {@code allOf}, on the application's own future or on a
 * latch. Such a wait would never end, because deadlines need the loop too. The watchdog ends it by
 * failing the loop's pending futures from another thread.
 */
public final class WatchedLoop implements EventLoop, AutoCloseable {
  private static final long CHECK_NANOS = 500_000_000;

  private final EventLoop loop;
  private final long blockedNanosMax;
  private final Supplier<RuntimeException> failure;
  private final Map<Long, CompletableFuture<?>> pending = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();
  private volatile boolean isClosed;

  /**
   * @param blockedNanosMax how long the loop may wait for anything but a future
   * @param failure makes what pending futures fail with
   */
  public WatchedLoop(EventLoop loop, long blockedNanosMax, Supplier<RuntimeException> failure) {
    this.loop = loop;
    this.blockedNanosMax = blockedNanosMax;
    this.failure = failure;
    loop.execute(() -> new Watchdog(Thread.currentThread()).checkLater());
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
  public Timeout schedule(long delayNanos, Runnable task) {
    return loop.schedule(delayNanos, task);
  }

  @Override
  public boolean inLoop() {
    return loop.inLoop();
  }

  @Override
  public <T> CompletableFuture<T> newFuture() {
    Pending<T> future = new Pending<>();
    pending.put(future.id, future);
    return future;
  }

  /** Stops the watchdog. The underlying loop stays open. */
  @Override
  public void close() {
    isClosed = true;
  }

  private final class Pending<T> extends LoopFuture<T> {
    private final Long id = lastId.incrementAndGet();

    Pending() {
      super(loop);
    }

    @Override
    public boolean complete(T value) {
      pending.remove(id);
      return super.complete(value);
    }

    @Override
    public boolean completeExceptionally(Throwable cause) {
      pending.remove(id);
      return super.completeExceptionally(cause);
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
      pending.remove(id);
      return super.cancel(mayInterrupt);
    }
  }

  /** Runs on the JDK's timer thread. A loop that is only slow or starved is never parked. */
  private final class Watchdog {
    private final Thread thread;

    /** Checks that found the thread parked since it last ran a task of the watchdog. */
    private final AtomicInteger parked = new AtomicInteger();

    private boolean isLogged;

    Watchdog(Thread thread) {
      this.thread = thread;
    }

    void checkLater() {
      if (!isClosed) {
        CompletableFuture.delayedExecutor(CHECK_NANOS, TimeUnit.NANOSECONDS, Runnable::run)
            .execute(this::check);
      }
    }

    private void check() {
      checkLater();
      Thread.State state = thread.getState();
      if (state == Thread.State.RUNNABLE || pending.isEmpty()) {
        return;
      }
      int checks = parked.getAndIncrement();
      if (checks == 0) {
        isLogged = false;
        loop.execute(() -> parked.set(0));
      } else if (checks * CHECK_NANOS >= blockedNanosMax || waitsForFuture()) {
        failPending();
      }
    }

    private boolean waitsForFuture() {
      Object blocker = LockSupport.getBlocker(thread);
      return blocker != null && blocker.getClass().getNestHost() == CompletableFuture.class;
    }

    private void failPending() {
      RuntimeException cause = failure.get();
      cause.setStackTrace(thread.getStackTrace());
      if (!isLogged) {
        isLogged = true;
        System.getLogger(WatchedLoop.class.getName())
            .log(System.Logger.Level.WARNING, thread.getName() + " is blocked", cause);
      }
      // Calls made after the loop is free again must not fail.
      List<CompletableFuture<?>> stuck = List.copyOf(pending.values());
      // Their continuations may block too, and the timer thread serves the whole process.
      Thread failing =
          new Thread(
              () -> stuck.forEach(each -> each.completeExceptionally(cause)),
              thread.getName() + "-watchdog");
      failing.setDaemon(true);
      failing.start();
    }
  }
}
