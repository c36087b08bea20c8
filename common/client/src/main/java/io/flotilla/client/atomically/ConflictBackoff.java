package io.flotilla.client.atomically;

import io.flotilla.base.call.Backoff;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.handoff.Inbox;
import io.flotilla.client.host.ClientSeams;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

/**
 * Schedules the runs of optimistic transactions on the client's loop.
 *
 * <p>The first run goes there too. A function that blocks then fails every time, and not only after
 * a conflict. A closed client starts waiting runs at once, so that their calls fail.
 */
public final class ConflictBackoff {
  private record Run(int conflicts, long pauseNanos, LongConsumer task) {}

  private final EventLoop loop;
  private final RandomGenerator random;
  private final Backoff backoff;
  private final Inbox<Run> inbox;
  private final Set<Run> waiting = new LinkedHashSet<>();

  public ConflictBackoff(ClientSeams seams) {
    this.loop = seams.loop();
    this.random = seams.random();
    this.backoff = new Backoff(seams.random());
    this.inbox = new Inbox<>(loop, this::take, run -> run.task().accept(0));
  }

  /** A schedule that gives up at the first conflict after {@code nanos}. Any thread. */
  public OptimisticTransaction.Schedule within(long nanos) {
    long deadline = loop.nanoTime() + nanos;
    return (conflicts, pauseNanos, task) -> {
      if (conflicts > 0 && loop.nanoTime() - deadline >= 0) {
        return false;
      }
      inbox.add(new Run(conflicts, pauseNanos, task));
      return true;
    };
  }

  /** Delays no further runs. Any thread. */
  public void refuse() {
    inbox.close();
  }

  public void close() {
    List.copyOf(waiting).forEach(this::wake);
  }

  private void take(Run run) {
    // The winner of a first conflict has finished, so an immediate run usually succeeds.
    if (run.conflicts() <= 1) {
      start(run);
    } else {
      waiting.add(run);
      long pause =
          run.pauseNanos() > 0 ? run.pauseNanos() : backoff.nanosAfter(run.conflicts() - 2);
      loop.schedule(pause, () -> wake(run));
    }
  }

  private void start(Run run) {
    long priority =
        run.conflicts() < OptimisticTransaction.CONFLICTS_BEFORE_PRIORITIES ? 0 : random.nextLong();
    loop.runContinuation(() -> run.task().accept(priority));
  }

  private void wake(Run run) {
    if (waiting.remove(run)) {
      start(run);
    }
  }
}
