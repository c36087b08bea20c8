package io.flotilla.client.atomically;

import io.flotilla.base.runtime.ParkingFuture;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.handoff.GuardedLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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
  private final CompletableFuture<Runnable> completion = new ParkingFuture<>();
  private final AtomicBoolean isDelivered = new AtomicBoolean();
  private final List<Runnable> guards;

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
    // A checked read has steps of its own, which end with the loop. Its function must not wait on.
    this.guards =
        List.of(
            GuardedLoop.guardRead(stages.loop, completion),
            GuardedLoop.guardRead(stages.loop, delivered));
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
    Runnable complete;
    try {
      complete = completion.join();
    } catch (CompletionException stopped) {
      complete = () -> delivered.completeExceptionally(Futures.causeOf(stopped));
    }
    if (isDelivered.compareAndSet(false, true)) {
      stages.noteCombined();
      inRun.execute(complete);
      guards.forEach(Runnable::run);
      stages.leave();
    }
  }
}
