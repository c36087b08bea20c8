package io.flotilla.base.runtime;

import java.util.Collection;
import java.util.function.BiConsumer;

/**
 * Runs a task when a number of steps have ended. A step may end before the next one has begun.
 * Owned by a loop.
 */
public final class Countdown {
  private final Runnable then;
  private int open;

  private Countdown(int open, Runnable then) {
    this.open = open;
    this.then = then;
  }

  /**
   * Begins {@code step} for each of {@code items}, which calls its second argument once when it has
   * ended. Runs {@code then} after the last, and not before all have begun.
   */
  public static <T> void forEach(Collection<T> items, BiConsumer<T, Runnable> step, Runnable then) {
    Countdown countdown = new Countdown(items.size() + 1, then);
    items.forEach(item -> step.accept(item, countdown::ended));
    countdown.ended();
  }

  private void ended() {
    if (--open == 0) {
      then.run();
    }
  }
}
