package io.flotilla.base.runtime;

import java.util.concurrent.CompletableFuture;

/**
 * One thread of execution that owns mutable state: every fact belongs to exactly one loop.
 *
 * <p>Tasks run one at a time, in the order in which one caller submitted them. A task that throws
 * has broken an invariant: the owner of the loop stops the node. The simulated loop runs every loop
 * of a cluster in one thread and charges disk time to the loop that spent it; a task's {@code
 * execute} on another loop then takes effect when the task ends.
 */
public interface EventLoop {
  /** Monotonic nanoseconds with an arbitrary origin. Any thread. */
  long nanoTime();

  /**
   * Runs {@code task} on this loop after everything the caller has submitted before. Any thread.
   */
  void execute(Runnable task);

  /**
   * Runs a task that owns no state of this loop and may block. A {@link LoopPool} runs several such
   * tasks at once. Any thread.
   */
  default void executeUnordered(Runnable task) {
    execute(task);
  }

  /** Runs {@code task} on this loop, not before {@code delayNanos} have passed. Any thread. */
  Timeout schedule(long delayNanos, Runnable task);

  /** Runs {@code task} after each {@code intervalNanos}, until this loop or {@link Scope} ends. */
  default void every(long intervalNanos, Runnable task) {
    schedule(
        intervalNanos,
        () -> {
          task.run();
          every(intervalNanos, task);
        });
  }

  /** Whether the caller runs on this loop. */
  boolean inLoop();

  /**
   * Runs an application's code, at once or after the current task. It must not touch the state of
   * the loop. On the loop.
   */
  default void runContinuation(Runnable continuation) {
    continuation.run();
  }

  /**
   * An error, such as an exhausted heap, has interrupted work for this loop outside its tasks, and
   * may have left its state half changed. A loop that can be replaced stops. Any thread.
   */
  default void reportError(Error error) {}

  /** A future for this loop to complete. Waiting for it on this loop throws. Any thread. */
  default <T> CompletableFuture<T> newFuture() {
    return new LoopFuture<>(this);
  }
}
