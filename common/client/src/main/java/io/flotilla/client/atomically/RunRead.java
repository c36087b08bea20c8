package io.flotilla.client.atomically;

import io.flotilla.client.handoff.Futures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The read of one key or page in a run. It keeps the run open until its stages have run. Any
 * thread.
 */
final class RunRead<T> {
  /** The store's answer, on the function's threads. */
  final CompletableFuture<T> delivered;

  private final Executor inRun;
  private final RunStages stages;
  private final CompletableFuture<Runnable> completion = new CompletableFuture<>();
  private final AtomicBoolean isDelivered = new AtomicBoolean();

  /**
   * The caller keeps the run open meanwhile.
   *
   * @param inRun executes the stages at once, as a part of the run
   */
  RunRead(CompletableFuture<T> stored, Executor deliveries, Executor inRun, RunStages stages) {
    this.inRun = inRun;
    this.stages = stages;
    this.delivered = stages.newRead(this::deliver);
    stages.enter();
    Futures.whenDone(
        stages.loop,
        stored,
        (found, failure) -> {
          completion.complete(
              failure == null
                  ? () -> delivered.complete(found)
                  : () -> delivered.completeExceptionally(failure));
          Futures.execute(deliveries, this::deliver);
        });
  }

  /** Waits for the store, whose call has a deadline. */
  private void deliver() {
    Runnable complete = CurrentRun.within(Optional.empty(), completion::join);
    if (isDelivered.compareAndSet(false, true)) {
      stages.noteCombined();
      inRun.execute(complete);
      stages.leave();
    }
  }
}
