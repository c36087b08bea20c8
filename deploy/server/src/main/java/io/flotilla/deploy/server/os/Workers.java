package io.flotilla.deploy.server.os;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Threads for work that must stay off the node's loops. */
public final class Workers {
  private static final long IDLE_SECONDS = 30;

  private Workers() {}

  /** Daemon threads that exist only while there is work. A full queue rejects tasks. */
  public static ThreadPoolExecutor bounded(String name, int threads, int waitingMax) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(waitingMax),
            new ThreadFactoryBuilder().setNameFormat(name).setDaemon(true).build());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
