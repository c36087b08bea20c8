package io.flotilla.base.runtime;

import java.util.Optional;

/** Runs a task once, at the earliest of the times that were asked for. Owned by the loop. */
public final class Alarm {
  private final EventLoop loop;
  private final Runnable task;
  private Optional<Timeout> timeout = Optional.empty();
  private long dueNanos;

  public Alarm(EventLoop loop, Runnable task) {
    this.loop = loop;
    this.task = task;
  }

  /** Runs the task after {@code nanos}, unless it is due before that. */
  public void ringWithin(long nanos) {
    long wanted = loop.nanoTime() + nanos;
    if (timeout.isEmpty() || wanted - dueNanos < 0) {
      cancel();
      dueNanos = wanted;
      timeout = Optional.of(loop.schedule(nanos, this::ring));
    }
  }

  public void cancel() {
    timeout.ifPresent(Timeout::cancel);
    timeout = Optional.empty();
  }

  private void ring() {
    timeout = Optional.empty();
    task.run();
  }
}
