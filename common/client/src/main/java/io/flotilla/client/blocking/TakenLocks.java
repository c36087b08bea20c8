package io.flotilla.client.blocking;

import io.flotilla.base.runtime.Daemons;
import io.flotilla.base.text.Printable;
import io.flotilla.client.FunctionRunner;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.coordination.HeldLock;
import io.flotilla.client.handoff.TaskStack;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Knows which task has taken each held lock. A task that the JDK runs on top of that one cannot get
 * the lock. A task that waits for its own lock only gets a warning, because it may have handed the
 * lock to another one that will close it. Any thread.
 */
final class TakenLocks {
  /** A lock that was handed on is mostly closed by then. */
  private static final long WARNING_SECONDS = 3;

  private record Taker(Thread thread, String name) {}

  private record Taken(HeldLock lock, TaskStack tasks) {}

  private static final Map<Taker, Taken> HELD = new ConcurrentHashMap<>();

  private static final ScheduledExecutorService TIMER = Daemons.timer("flotilla-locks", 1);

  private TakenLocks() {}

  /** Notes the calling thread as the taker until the lock ends, and returns the lock. */
  static HeldLock noted(String name, HeldLock lock) {
    Taker taker = new Taker(Thread.currentThread(), name);
    Taken taken = new Taken(lock, TaskStack.current());
    HELD.put(taker, taken);
    lock.onEnd(() -> HELD.remove(taker, taken));
    return lock;
  }

  /** Whether a task beneath the calling one has the lock, and so cannot close it. */
  static boolean isHeldBeneath(KeyValueStore store, String name) {
    return ofThisThread(store, name).stream()
        .anyMatch(own -> TaskStack.current().covers(own.tasks));
  }

  private static Optional<Taken> ofThisThread(KeyValueStore store, String name) {
    return Optional.ofNullable(HELD.get(new Taker(Thread.currentThread(), name)))
        .filter(own -> FunctionRunner.isSameClient(store, own.lock.store()));
  }

  /** Watches a wait of the calling thread that has no time limit, and returns it. */
  static CompletableFuture<HeldLock> watched(
      KeyValueStore store, String name, CompletableFuture<HeldLock> wait) {
    Thread thread = Thread.currentThread();
    Optional<Taken> own = ofThisThread(store, name);
    if (own.isPresent()) {
      Throwable call = new IllegalStateException("the second call is here");
      var _ =
          TIMER.schedule(
              () -> {
                if (!wait.isDone() && HELD.containsValue(own.get())) {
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
