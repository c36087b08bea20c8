package io.flotilla.shardkv.digest;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The chain at the last multiples of 1, 8, 64, 512 and 4,096 entries. Replicas under load are never
 * at the same index when compared, but all pass the same marks. The closer they are, the newer is
 * their last common mark. On the group's loop.
 */
public final class ChainMarks {
  private static final int INTERVALS = 5;
  private static final int BITS = 3;

  /** The marks of each interval. A replica behind all of them is compared when it has caught up. */
  private static final int KEPT = 1 << BITS;

  private final long[][] chains = new long[INTERVALS][KEPT];
  private long restarted;
  private long reached;

  /** Drops all marks, because the state was replaced as of {@code index}. */
  public void restart(long index) {
    restarted = index;
    reached = index;
  }

  /** Records the chain at {@code index}, which is that of all entries since the last call. */
  public void passed(long index, long chain) {
    for (int interval = 0; interval < INTERVALS; interval++) {
      int shift = interval * BITS;
      for (long mark = first(reached, index, shift); mark <= index >> shift; mark++) {
        chains[interval][(int) (mark % KEPT)] = chain;
      }
    }
    reached = Math.max(reached, index);
  }

  /** All marks, and the replica's current position. */
  public List<ChainPoint> and(long index, long chain) {
    TreeMap<Long, Long> byPlace = new TreeMap<>();
    for (int interval = 0; interval < INTERVALS; interval++) {
      int shift = interval * BITS;
      for (long mark = first(restarted, reached, shift); mark <= reached >> shift; mark++) {
        byPlace.put(mark << shift, chains[interval][(int) (mark % KEPT)]);
      }
    }
    byPlace.put(index, chain);
    List<ChainPoint> points = new ArrayList<>();
    byPlace.forEach((place, value) -> points.add(new ChainPoint(place, value)));
    return points;
  }

  /** The number of the first mark after one index that is still kept at another. */
  private static long first(long after, long at, int shift) {
    return Math.max(after >> shift, (at >> shift) - KEPT) + 1;
  }
}
