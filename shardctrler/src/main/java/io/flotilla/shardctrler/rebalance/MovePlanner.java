package io.flotilla.shardctrler.rebalance;

import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.shardctrler.rebalance.ActiveMove.Awaited;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Chooses the moves to start now. Pure and deterministic. */
public final class MovePlanner {
  private MovePlanner() {}

  /**
   * The shards to start, ascending: every first ownership, and as many others as the limits allow.
   *
   * @param map the latest map
   * @param live every unfinished move
   * @param leaving groups that may not be given shards any more
   * @param resting shards whose last move failed a short while ago
   */
  public static List<Integer> plan(
      ShardMap map,
      Collection<ActiveMove> live,
      SortedSet<Integer> leaving,
      SortedSet<Integer> resting,
      MoveLimits limits) {
    Capacity capacity = new Capacity(limits);
    TreeSet<Integer> busy = new TreeSet<>(resting);
    for (ActiveMove move : live) {
      busy.add(move.shard());
      capacity.take(move);
    }
    List<Integer> starts = new ArrayList<>();
    for (int shard = 0; shard < map.shardCount(); shard++) {
      ShardEntry entry = map.shard(shard);
      int to = entry.target();
      if (to == entry.owner()
          || !map.groups().containsKey(to)
          || leaving.contains(to)
          || busy.contains(shard)) {
        continue;
      }
      ActiveMove move = new ActiveMove(shard, entry.owner(), to, Awaited.NOTHING);
      if (capacity.fits(move)) {
        capacity.take(move);
        starts.add(shard);
      }
    }
    return starts;
  }

  /** The remaining capacity under the limits. */
  private static final class Capacity {
    private final MoveLimits limits;
    private final TreeMap<Integer, Integer> perGroup = new TreeMap<>();
    private final TreeSet<Integer> silent = new TreeSet<>();

    /**
     * Stalled moves by source and target. Without a limit per pair, two groups that cannot reach
     * each other would fill the stalled limit and block all other moves.
     */
    private final TreeMap<Long, Integer> stuck = new TreeMap<>();

    private int moves;
    private int stalled;

    Capacity(MoveLimits limits) {
      this.limits = limits;
    }

    boolean fits(ActiveMove move) {
      return move.from() == 0
          || (moves < limits.moves()
              && stalled < limits.stalled()
              && hasCapacity(move.from())
              && hasCapacity(move.to())
              && stuck.getOrDefault(way(move), 0) < limits.perGroup());
    }

    /** A move with an unresponsive group would waste the other group's slot. */
    private boolean hasCapacity(int gid) {
      return !silent.contains(gid) && perGroup.getOrDefault(gid, 0) < limits.perGroup();
    }

    private static long way(ActiveMove move) {
      return ((long) move.from() << Integer.SIZE) | move.to();
    }

    void take(ActiveMove move) {
      if (move.from() == 0) {
        return;
      }
      switch (move.awaited()) {
        case NOTHING -> {
          moves++;
          perGroup.merge(move.from(), 1, Integer::sum);
          perGroup.merge(move.to(), 1, Integer::sum);
          return;
        }
        case SOURCE -> silent.add(move.from());
        case TARGET -> silent.add(move.to());
        case PROGRESS -> stuck.merge(way(move), 1, Integer::sum);
      }
      stalled++;
    }
  }
}
