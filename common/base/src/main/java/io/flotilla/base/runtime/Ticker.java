package io.flotilla.base.runtime;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A thread that repeats one step. Unlike an executor, it needs no memory between the steps, so it
 * outlives an exhausted heap. Any thread.
 */
public final class Ticker {
  private volatile Thread thread = new Thread();

  /**
   * Starts the thread.
   *
   * @param step returns false to end it. A step that throws is repeated at the next tick
   */
  public void start(String name, long tickNanos, BooleanSupplier step) {
    thread = Daemons.threads(name).newThread(() -> repeat(tickNanos, step));
    thread.start();
  }

  /** Runs the next step now. It allocates nothing. */
  public void wake() {
    LockSupport.unpark(thread);
  }

  private static void repeat(long tickNanos, BooleanSupplier step) {
    do {
      // An interrupt would end every later pause at once.
      Thread.interrupted();
      LockSupport.parkNanos(tickNanos);
    } while (goesOn(step));
  }

  private static boolean goesOn(BooleanSupplier step) {
    try {
      return step.getAsBoolean();
    } catch (Throwable passing) {
      return true;
    }
  }
}
