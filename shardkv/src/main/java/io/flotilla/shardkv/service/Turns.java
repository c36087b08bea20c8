package io.flotilla.shardkv.service;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lets a few of many go on at a time, in the order in which they came: so much memory do they take
 * together, and so long does anybody else wait for the loops they work on. Owned by the loop.
 */
final class Turns {
  private final EventLoop loop;
  private final int runningMax;
  private final int waitingMax;
  private final ArrayDeque<Consumer<Runnable>> waiting = new ArrayDeque<>();
  private int running;
  private Optional<Timeout> pause = Optional.empty();

  Turns(EventLoop loop, int runningMax, int waitingMax) {
    this.loop = loop;
    this.runningMax = runningMax;
    this.waitingMax = waitingMax;
  }

  /**
   * Begins {@code work} in its turn, with what it has to run once, on the loop, when it is over.
   *
   * @return false if too many wait; then it never begins
   */
  boolean add(Consumer<Runnable> work) {
    if (!isFree() && waiting.size() >= waitingMax) {
      return false;
    }
    waiting.add(work);
    next();
    return true;
  }

  /** Nothing more begins for this long from now. */
  void pause(long nanos) {
    pause.ifPresent(Timeout::cancel);
    pause = Optional.of(loop.schedule(nanos, this::resume));
  }

  /** Only one begins: it may cause the next pause. */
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

  /** The next one begins in a turn of its own: the loop has others to serve in between. */
  private void over() {
    running--;
    loop.execute(this::next);
  }
}
