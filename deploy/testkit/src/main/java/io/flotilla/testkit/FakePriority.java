package io.flotilla.testkit;

import io.flotilla.v1.OperationOrBuilder;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The priority of a run of {@code atomically} that has lost several conflicts. The fake has one for
 * all keys, and the writes of other threads wait for its end. The caller holds the monitor.
 */
final class FakePriority {
  private final Object monitor;
  private Optional<Thread> taker = Optional.empty();
  private long holder;
  private long endNanos;

  FakePriority(Object monitor) {
    this.monitor = monitor;
  }

  void before(OperationOrBuilder operation) {
    if (!operation.hasGet()) {
      await(0);
    } else if (operation.getPriorityMillis() == 0) {
      end(operation.getPriority());
    } else {
      await(operation.getPriority());
      taker = Optional.of(Thread.currentThread());
      holder = operation.getPriority();
      endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(operation.getPriorityMillis());
    }
  }

  void beforeCommit(long priority) {
    await(priority);
    end(priority);
  }

  private void end(long priority) {
    if (priority != 0 && priority == holder) {
      holder = 0;
      monitor.notifyAll();
    }
  }

  private void await(long priority) {
    try {
      while (holder != 0
          && holder != priority
          && !taker.equals(Optional.of(Thread.currentThread()))
          && endNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(monitor, endNanos - System.nanoTime());
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
