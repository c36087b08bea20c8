package io.flotilla.shardctrler.rebalance;

import io.flotilla.base.check.Check;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Moves shards from busy groups to less busy ones. If the receiver already has as many shards, it
 * gives its lightest in exchange. Shard counts therefore stay as even as they were, and {@link
 * Rebalancer} does not undo the result. Pure and deterministic.
 *
 * <p>Each step takes at least an eighth of an even share off the busier group. So groups that
 * differ by less than a quarter are left alone, and small load fluctuations cause no moves.
 */
public final class LoadRebalancer {
  private static final int WORTH_PART = 8;

  /** The smallest gain that justifies a move: one operation per second. */
  private static final long WORTH_MIN = 60;

  private final List<Load> loads;
  private final List<Integer> targets;
  private final TreeMap<Integer, Group> groups = new TreeMap<>();
  private final List<Group> idlestFirst = new ArrayList<>();

  /** Orders by operations, then by bytes. */
  private final Comparator<Integer> lightestFirst =
      Comparator.comparingLong((Integer shard) -> operations(shard))
          .thenComparingLong(this::bytes)
          .thenComparing(Comparator.naturalOrder());

  private int movesLeft;

  private LoadRebalancer(List<ShardAssignment> places, List<Load> loads, int movesMax) {
    this.loads = loads;
    this.targets = new ArrayList<>(places.stream().map(ShardAssignment::gid).toList());
    this.movesLeft = movesMax;
  }

  /**
   * The target group of each shard.
   *
   * @param places one for each shard; only those with the hold HOME move
   * @param loads one for each shard
   * @param gids the groups that may receive shards
   * @param resting shards that moved recently
   * @param movesMax the most shards to reassign
   */
  public static List<Integer> targets(
      List<ShardAssignment> places,
      List<Load> loads,
      SortedSet<Integer> gids,
      SortedSet<Integer> resting,
      int movesMax) {
    Check.that(places.size() == loads.size(), "loads of other shards");
    LoadRebalancer plan = new LoadRebalancer(places, loads, movesMax);
    gids.forEach(gid -> plan.groups.put(gid, plan.new Group(gid)));
    for (int shard = 0; shard < places.size(); shard++) {
      Group group = plan.groups.get(places.get(shard).gid());
      if (group != null) {
        group.add(shard);
        if (places.get(shard).hold() == ShardAssignment.Hold.HOME && !resting.contains(shard)) {
          group.free.add(shard);
        }
      }
    }
    plan.groups.values().forEach(group -> group.free.sort(plan.lightestFirst));
    plan.idlestFirst.addAll(plan.groups.values());
    long all = plan.groups.values().stream().mapToLong(group -> group.operations).sum();
    long worth = Math.max(WORTH_MIN, all / Math.max(1, gids.size()) / WORTH_PART);
    while (plan.movesLeft > 0 && plan.step(worth)) {
      // Repeat until no step gains enough.
    }
    return plan.targets;
  }

  /** Unloads the busiest group that has a worthwhile move; false if there is none. */
  private boolean step(long worth) {
    idlestFirst.sort(
        Comparator.comparingLong((Group group) -> group.operations)
            .thenComparingInt(group -> group.gid));
    long least = idlestFirst.stream().mapToLong(Group::withoutLightest).min().orElse(0);
    for (int busiest = idlestFirst.size() - 1; busiest > 0; busiest--) {
      Group from = idlestFirst.get(busiest);
      if (from.canBeHelped(worth, least) && relieve(from, worth)) {
        return true;
      }
    }
    return false;
  }

  private boolean relieve(Group from, long worth) {
    for (Group to : idlestFirst) {
      if (from.operations - to.operations < 2 * worth) {
        return false;
      }
      if (relieve(from, to, worth)) {
        return true;
      }
    }
    return false;
  }

  /** Moves the shard that best evens out the two groups, if the gain is large enough. */
  private boolean relieve(Group from, Group to, long worth) {
    boolean isExchange = from.shards <= to.shards;
    int moves = isExchange ? 2 : 1;
    if (moves > movesLeft || (isExchange && to.free.isEmpty())) {
      return false;
    }
    long back = isExchange ? operations(to.free.get(0)) : 0;
    long gap = from.operations - to.operations;
    int given = from.closestTo(gap, back);
    if (gain(given, gap, back) < worth) {
      return false;
    }
    if (isExchange) {
      move(to.free.get(0), to, from);
    }
    move(given, from, to);
    movesLeft -= moves;
    return true;
  }

  /**
   * How much the higher of two loads falls if {@code shard} is exchanged for the load {@code back}.
   */
  private long gain(int shard, long gap, long back) {
    long taken = operations(shard) - back;
    return Math.min(taken, gap - taken);
  }

  private void move(int shard, Group from, Group to) {
    from.remove(shard);
    to.add(shard);
    to.free.add(-1 - Collections.binarySearch(to.free, shard, lightestFirst), shard);
    targets.set(shard, to.gid);
  }

  private long operations(int shard) {
    return loads.get(shard).operations();
  }

  private long bytes(int shard) {
    return loads.get(shard).bytes();
  }

  /** A group as it is after the steps so far. */
  private final class Group {
    private final int gid;

    /** The movable shards, lightest first. */
    private final List<Integer> free = new ArrayList<>();

    private int shards;
    private long operations;

    Group(int gid) {
      this.gid = gid;
    }

    void add(int shard) {
      shards++;
      operations += operations(shard);
    }

    void remove(int shard) {
      shards--;
      operations -= operations(shard);
      free.remove(Collections.binarySearch(free, shard, lightestFirst));
    }

    long withoutLightest() {
      return operations - (free.isEmpty() ? 0 : operations(free.get(0)));
    }

    /**
     * A quick check whether any receiver could help. Trying each would dominate the running time.
     *
     * @param least the lowest load of any group without its lightest shard
     */
    boolean canBeHelped(long worth, long least) {
      int given = firstFrom(worth);
      return given < free.size() && operations - operations(free.get(given)) >= worth + least;
    }

    /**
     * The movable shard with the greatest gain, or the first of equals; at least one exists. The
     * gain peaks at half the gap, so only the two shards next to that point are candidates.
     */
    int closestTo(long gap, long back) {
      int above = firstFrom(back + gap / 2 + 1);
      if (above == 0) {
        return free.get(0);
      }
      int below = free.get(firstFrom(operations(free.get(above - 1))));
      boolean isAbove =
          above < free.size() && gain(free.get(above), gap, back) > gain(below, gap, back);
      return isAbove ? free.get(above) : below;
    }

    /** The index of the first movable shard with at least {@code least} operations. */
    private int firstFrom(long least) {
      int low = 0;
      int high = free.size();
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (operations(free.get(middle)) < least) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }
  }
}
