package io.flotilla.base.runtime;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Orders short steps of an application's threads and a loop. A step may run the application's code,
 * which may block, so no step waits for another for long. Reentrant. Any thread.
 */
public final class BriefLock {
  private static final Duration WAIT_MAX = Duration.ofSeconds(1);

  private final ReentrantLock lock = new ReentrantLock();

  /** Runs {@code step} after the step under way, or beside one that is blocked. */
  public boolean run(BooleanSupplier step) {
    boolean isHeld = lock.tryLock() || await();
    try {
      return step.getAsBoolean();
    } finally {
      if (isHeld) {
        lock.unlock();
      }
    }
  }

  /** Leaves an interrupt that the caller has caught to the thread's next wait. */
  public static void keepInterrupt() {
    Thread.currentThread().interrupt();
  }

  private boolean await() {
    return Uninterruptibles.tryLockUninterruptibly(lock, WAIT_MAX);
  }
}
