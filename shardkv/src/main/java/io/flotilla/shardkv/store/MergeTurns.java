package io.flotilla.shardkv.store;

import io.flotilla.base.runtime.EventLoop;
import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * Gives all merges of a node one turn on the file loop. If each had its own, a checkpoint would get
 * only a small part of the loop, and writers would run out of memory. The smallest merge goes
 * first, because it removes layers soonest. On the file loop.
 */
public final class MergeTurns {
  private record Slice(long mergeBytes, long number, boolean isUrgent, Runnable work) {}

  private final EventLoop fileLoop;
  private final PriorityQueue<Slice> waiting =
      new PriorityQueue<>(
          Comparator.comparingLong(Slice::mergeBytes).thenComparingLong(Slice::number));
  private long numbers;
  private boolean isScheduled;

  MergeTurns(EventLoop fileLoop) {
    this.fileLoop = fileLoop;
  }

  /** Runs one slice of a merge whose inputs have {@code mergeBytes}. */
  void add(long mergeBytes, boolean isUrgent, Runnable work) {
    waiting.add(new Slice(mergeBytes, numbers++, isUrgent, work));
    if (!isScheduled) {
      isScheduled = true;
      fileLoop.execute(this::turn);
    }
  }

  private void turn() {
    if (waiting.isEmpty()) {
      isScheduled = false;
      return;
    }
    long startNanos = fileLoop.nanoTime();
    waiting.remove().work.run();
    // Unless they are behind, merges use at most half of the loop's time.
    boolean isBehind = waiting.stream().anyMatch(Slice::isUrgent);
    fileLoop.schedule(isBehind ? 0 : fileLoop.nanoTime() - startNanos, this::turn);
  }
}
