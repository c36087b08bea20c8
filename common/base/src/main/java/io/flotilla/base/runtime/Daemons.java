package io.flotilla.base.runtime;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Executors that need no closing, because their threads end when there is no work. A thread that
 * stayed would keep the class loader of an application that a servlet container has unloaded. So
 * would the timer thread of {@code CompletableFuture}, if this library happened to start it.
 */
public final class Daemons {
  private static final long IDLE_SECONDS_MAX = 2;

  private Daemons() {}

  /** Starts each task at once, so tasks may block. */
  public static Executor pool(String name) {
    return new ThreadPoolExecutor(
        0,
        Integer.MAX_VALUE,
        IDLE_SECONDS_MAX,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        threads(name));
  }

  /** One of its threads stays while a task is scheduled. */
  public static ScheduledExecutorService timer(String name, int threadsMax) {
    ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(threadsMax, threads(name));
    timer.setKeepAliveTime(IDLE_SECONDS_MAX, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    timer.setRemoveOnCancelPolicy(true);
    return timer;
  }

  /** Makes daemon threads, and numbers them after {@code name}. */
  public static ThreadFactory threads(String name) {
    return new ThreadFactoryBuilder().setDaemon(true).setNameFormat(name + "-%d").build();
  }
}
