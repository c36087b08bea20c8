package io.flotilla.shardkv.service;

import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.EventLoop;
import java.util.ArrayDeque;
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
  private final Alarm pause;
  private int running;

  TaskLimiter(EventLoop loop, int runningMax, int waitingMax) {
    this.loop = loop;
    this.runningMax = runningMax;
    this.waitingMax = waitingMax;
    this.pause = new Alarm(loop, this::next);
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

  /** Starts no task for {@code nanos}, and then only one, because it may cause the next pause. */
  void pause(long nanos) {
    pause.ringIn(nanos);
  }

  private boolean isFree() {
    return running < runningMax && !pause.isSet();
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
