package io.flotilla.client.blocking;

import io.flotilla.base.runtime.Daemons;
import io.flotilla.base.text.Printable;
import io.flotilla.client.FunctionRunner;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.coordination.HeldLock;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Knows which thread has taken each held lock, and warns of one that waits for itself. The wait is
 * not refused, because the thread may have handed its lock to another one that will close it. Any
 * thread.
 */
final class TakenLocks {
  /** A lock that was handed on is mostly closed by then. */
  private static final long WARNING_SECONDS = 3;

  private record Taker(Thread thread, String name) {}

  private static final Map<Taker, HeldLock> HELD = new ConcurrentHashMap<>();

  private static final ScheduledExecutorService TIMER = Daemons.timer("flotilla-locks", 1);

  private TakenLocks() {}

  /** Notes the calling thread as the taker until the lock ends, and returns the lock. */
  static HeldLock noted(String name, HeldLock lock) {
    Taker taker = new Taker(Thread.currentThread(), name);
    HELD.put(taker, lock);
    lock.onEnd(() -> HELD.remove(taker, lock));
    return lock;
  }

  /** Watches a wait of the calling thread that has no time limit, and returns it. */
  static CompletableFuture<HeldLock> watched(
      KeyValueStore store, String name, CompletableFuture<HeldLock> wait) {
    Thread thread = Thread.currentThread();
    HeldLock own = HELD.get(new Taker(thread, name));
    if (own != null && FunctionRunner.isSameClient(store, own.store())) {
      Throwable call = new IllegalStateException("the second call is here");
      var _ =
          TIMER.schedule(
              () -> {
                if (!wait.isDone() && HELD.containsValue(own)) {
                  warn(thread, name, call);
                }
              },
              WARNING_SECONDS,
              TimeUnit.SECONDS);
    }
    return wait;
  }

  private static void warn(Thread thread, String name, Throwable call) {
    String text =
        "the thread '"
            + thread.getName()
            + "' waits for the lock '"
            + name
            + "', which it has taken itself; locks are not reentrant, so it waits until another thread closes that lock";
    System.getLogger(HeldLock.class.getName()).log(Level.WARNING, Printable.of(text), call);
  }
}
