package io.flotilla.base.runtime;

import io.flotilla.base.check.Check;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * A loop whose {@linkplain #executeUnordered unordered tasks} run on a fixed number of workers, so
 * that one that waits for the disk does not hold up the others. Any thread.
 *
 * <p>Waking a thread costs more than a read from the page cache. So one worker takes all tasks
 * while it keeps up, and another joins only when a task has run or waited for half a millisecond.
 */
public final class LoopPool implements EventLoop {
  private static final long PATIENCE_NANOS = 500_000;

  private final EventLoop ordered;
  private final ArrayDeque<EventLoop> idle;
  private final ArrayDeque<Task> waiting = new ArrayDeque<>();
  private final ArrayDeque<Task> running = new ArrayDeque<>();

  /** The ordered tasks that wait for earlier unordered ones. */
  private final ArrayDeque<Task> held = new ArrayDeque<>();

  private long submitted;
  private int working;

  /** Whether a worker is about to look at how long the tasks wait. */
  private boolean isWatched;

  private static final class Task {
    final Runnable body;
    final long number;
    long startNanos;

    Task(Runnable body, long number) {
      this.body = body;
      this.number = number;
    }
  }

  /**
   * @param ordered runs the other tasks and the timers
   * @param workers at least two
   */
  public LoopPool(EventLoop ordered, List<? extends EventLoop> workers) {
    Check.that(workers.size() >= 2, "a pool of %d workers", workers.size());
    this.ordered = ordered;
    this.idle = new ArrayDeque<>(workers);
  }

  @Override
  public long nanoTime() {
    return ordered.nanoTime();
  }

  /** Runs {@code task} when all earlier tasks have ended. Later unordered ones do not wait. */
  @Override
  public synchronized void execute(Runnable task) {
    held.add(new Task(task, ++submitted));
    passOnOrdered();
  }

  @Override
  public synchronized void executeUnordered(Runnable task) {
    waiting.add(new Task(task, ++submitted));
    recruit();
  }

  @Override
  public Timeout schedule(long delayNanos, Runnable task) {
    return ordered.schedule(delayNanos, task);
  }

  @Override
  public boolean inLoop() {
    return ordered.inLoop();
  }

  private void passOnOrdered() {
    ArrayDeque<Task> oldest = running.isEmpty() ? waiting : running;
    while (!held.isEmpty()) {
      // An ordered task may cut a file that an earlier read has mapped.
      if (!oldest.isEmpty() && oldest.element().number < held.element().number) {
        return;
      }
      ordered.execute(held.remove().body);
    }
  }

  private void recruit() {
    if (waiting.isEmpty() || idle.isEmpty()) {
      return;
    }
    if (areAllStuck()) {
      employ(idle.pop());
    } else if (!isWatched) {
      isWatched = true;
      EventLoop watcher = idle.pop();
      Task first = waiting.element();
      watcher.schedule(PATIENCE_NANOS, () -> watched(watcher, first));
    }
  }

  private boolean areAllStuck() {
    return running.size() == working
        && (working == 0 || nanoTime() - running.getLast().startNanos >= PATIENCE_NANOS);
  }

  private synchronized void watched(EventLoop watcher, Task first) {
    isWatched = false;
    if (first.equals(waiting.peek())) {
      employ(watcher);
    } else {
      idle.push(watcher);
      recruit();
    }
  }

  private void employ(EventLoop worker) {
    working++;
    worker.execute(() -> work(worker, Optional.empty()));
  }

  /** A task ends in the worker's next step, because a simulated one spends its time in between. */
  private void work(EventLoop worker, Optional<Task> ended) {
    Optional<Task> next = next(worker, ended);
    if (next.isPresent()) {
      next.get().body.run();
      worker.execute(() -> work(worker, next));
    }
  }

  private synchronized Optional<Task> next(EventLoop worker, Optional<Task> ended) {
    if (ended.isPresent()) {
      running.remove(ended.get());
      passOnOrdered();
    }
    if (waiting.isEmpty()) {
      working--;
      idle.push(worker);
      return Optional.empty();
    }
    Task next = waiting.remove();
    next.startNanos = nanoTime();
    running.add(next);
    recruit();
    return Optional.of(next);
  }
}
