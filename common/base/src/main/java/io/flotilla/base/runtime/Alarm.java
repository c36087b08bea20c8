package io.flotilla.base.runtime;

import java.util.Optional;

/** A timer for one task, which can be moved and cancelled. Owned by the loop. */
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
    ringBy(loop.nanoTime() + nanos);
  }

  /** Runs the task at this time of the loop, unless it is due before that. */
  public void ringBy(long timeNanos) {
    if (timeout.isEmpty() || timeNanos - dueNanos < 0) {
      ringIn(Math.max(0, timeNanos - loop.nanoTime()));
    }
  }

  /** Runs the task after {@code nanos}, and not at a time that was asked for before. */
  public void ringIn(long nanos) {
    cancel();
    dueNanos = loop.nanoTime() + nanos;
    timeout = Optional.of(loop.schedule(nanos, this::ring));
  }

  public boolean isSet() {
    return timeout.isPresent();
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
