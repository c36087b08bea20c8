package io.flotilla.shardkv.service;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs a limited number of tasks at a time, in FIFO order. This bounds their memory and the delay
 * that they cause on the loops. Owned by the loop.
 */
public final class TaskLimiter {
  private final EventLoop loop;
  private final int runningMax;
  private final int waitingMax;
  private final ArrayDeque<Consumer<Runnable>> waiting = new ArrayDeque<>();
  private int running;
  private Optional<Timeout> pause = Optional.empty();

  TaskLimiter(EventLoop loop, int runningMax, int waitingMax) {
    this.loop = loop;
    this.runningMax = runningMax;
    this.waitingMax = waitingMax;
  }

  /**
   * Queues {@code work}. It receives a callback that it must run once, on the loop, when it
   * finishes.
   *
   * @return false if the queue is full; the work then never starts
   */
  public boolean add(Consumer<Runnable> work) {
    if (!isFree() && waiting.size() >= waitingMax) {
      return false;
    }
    waiting.add(work);
    next();
    return true;
  }

  int waiting() {
    return waiting.size();
  }

  /** Starts no further task for {@code nanos}. */
  void pause(long nanos) {
    pause.ifPresent(Timeout::cancel);
    pause = Optional.of(loop.schedule(nanos, this::resume));
  }

  /** Starts only one task, because it may cause the next pause. */
  private void resume() {
    pause = Optional.empty();
    next();
  }

  private boolean isFree() {
    return running < runningMax && pause.isEmpty();
  }

  private void next() {
    if (isFree() && !waiting.isEmpty()) {
      running++;
      waiting.remove().accept(this::over);
    }
  }

  /** Starts the next task in a later turn, so that the loop can do other work first. */
  private void over() {
    running--;
    loop.execute(this::next);
  }
}
