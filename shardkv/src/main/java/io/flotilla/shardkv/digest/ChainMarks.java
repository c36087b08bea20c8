package io.flotilla.shardkv.digest;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The chain at recent multiples of a fixed interval. Replicas under load are never at the same
 * index when compared, but all pass the same marks. On the group's loop.
 */
public final class ChainMarks {
  /** Entries between two marks. */
  static final int EVERY = 4096;

  /** Marks remembered: a replica further behind is compared when it has caught up. */
  static final int KEPT = 8;

  private final ArrayDeque<ChainPoint> marks = new ArrayDeque<>();
  private long reached;

  /** Drops all marks, because the state was replaced as of {@code index}. */
  public void restart(long index) {
    marks.clear();
    reached = index;
  }

  /** Records the chain over all effects up to {@code index}. */
  public void passed(long index, long chain) {
    long mark = index - index % EVERY;
    if (mark > reached) {
      marks.add(new ChainPoint(mark, chain));
      if (marks.size() > KEPT) {
        marks.remove();
      }
    }
    reached = Math.max(reached, index);
  }

  /** All marks, and the replica's current position. */
  public List<ChainPoint> and(long index, long chain) {
    List<ChainPoint> points = new ArrayList<>(marks);
    if (marks.isEmpty() || marks.getLast().place() != index) {
      points.add(new ChainPoint(index, chain));
    }
    return points;
  }
}
