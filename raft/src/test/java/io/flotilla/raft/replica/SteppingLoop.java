package io.flotilla.raft.replica;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;

/** A clock that advances by a fixed step on every read. */
final class SteppingLoop implements EventLoop {
  private final long stepNanos;
  private long now;

  SteppingLoop(long stepNanos) {
    this.stepNanos = stepNanos;
  }

  /** Simulates other work of this duration. */
  void pass(long nanos) {
    now += nanos;
  }

  @Override
  public long nanoTime() {
    now += stepNanos;
    return now;
  }

  @Override
  public void execute(Runnable task) {
    throw new AssertionError("no tasks here");
  }

  @Override
  public Timeout schedule(long delayNanos, Runnable task) {
    throw new AssertionError("no timers here");
  }

  @Override
  public boolean inLoop() {
    return true;
  }
}
