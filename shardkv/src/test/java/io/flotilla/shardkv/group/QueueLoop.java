package io.flotilla.shardkv.group;

import io.flotilla.base.check.Check;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import java.util.ArrayDeque;
import java.util.Queue;

/** A loop without a clock that runs its tasks on demand. */
public final class QueueLoop implements EventLoop {
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  int waiting() {
    return tasks.size();
  }

  void run() {
    Runnable task;
    while ((task = tasks.poll()) != null) {
      task.run();
    }
  }

  @Override
  public long nanoTime() {
    return 0;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
  }

  @Override
  public Timeout schedule(long delayNanos, Runnable task) {
    Check.that(delayNanos == 0, "no time passes here");
    tasks.add(task);
    return () -> {};
  }

  @Override
  public boolean inLoop() {
    return true;
  }
}
