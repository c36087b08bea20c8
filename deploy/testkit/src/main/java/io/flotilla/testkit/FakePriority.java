package io.flotilla.testkit;

import io.flotilla.client.TransactionLimits;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.OperationOrBuilder;
import io.flotilla.v1.Outcome;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The priority of a run of {@code atomically} that has lost several conflicts. The fake has one for
 * all keys, and the writes of other threads wait for its end. The caller holds the monitor.
 */
final class FakePriority {
  private static final Outcome GRANTED =
      Outcome.newBuilder()
          .setGet(
              GetResponse.newBuilder()
                  .setHasPriority(true)
                  .setTtlMs(TransactionLimits.PRIORITY_TOTAL_MILLIS_MAX))
          .build();

  private final Object monitor;
  private Optional<Thread> taker = Optional.empty();
  private long holder;
  private long beganNanos;
  private long endNanos;

  FakePriority(Object monitor) {
    this.monitor = monitor;
  }

  /** Returns the answer to a request for priority, which reads nothing; empty for other calls. */
  Optional<Outcome> before(OperationOrBuilder operation) {
    if (!operation.hasGet()) {
      await(0);
    } else if (operation.getPriorityMillis() == 0) {
      end(operation.getPriority());
    } else if (operation.getPriorityMillis() == TransactionLimits.PRIORITY_EXTENSION) {
      extend(operation.getPriority());
    } else {
      take(operation.getPriority(), operation.getPriorityMillis());
    }
    return operation.getPriorityKeysCount() > 0 ? Optional.of(GRANTED) : Optional.empty();
  }

  private void take(long priority, int millis) {
    await(priority);
    taker = Optional.of(Thread.currentThread());
    holder = priority;
    beganNanos = System.nanoTime();
    endNanos = beganNanos + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private void extend(long priority) {
    long heldNanos = System.nanoTime() - beganNanos;
    if (priority == holder && heldNanos < endNanos - beganNanos) {
      endNanos =
          beganNanos
              + Math.min(
                  heldNanos + TimeUnit.MILLISECONDS.toNanos(TransactionLimits.PRIORITY_MILLIS_MAX),
                  TimeUnit.MILLISECONDS.toNanos(TransactionLimits.PRIORITY_TOTAL_MILLIS_MAX));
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
