package io.flotilla.shardctrler.rebalance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardctrler.rebalance.ShardAssignment.Hold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class LoadRebalancerTest {
  private static final SortedSet<Integer> NONE = Collections.emptySortedSet();

  @Test
  void isNeverWorseThanBeforeAndKeepsToItsBounds() {
    Random random = new Random(3);
    for (int round = 0; round < 3_000; round++) {
      SortedSet<Integer> groups = groups(1 + random.nextInt(6));
      List<ShardAssignment> places = places(random.nextInt(40), random);
      List<Load> loads = loads(places.size(), random);
      int movesMax = random.nextInt(12);

      List<Integer> targets = LoadRebalancer.targets(places, loads, groups, NONE, movesMax);

      List<Integer> before = gids(places);
      List<Integer> changed = changed(before, targets);
      assertThat(changed).hasSizeLessThanOrEqualTo(movesMax);
      assertThat(changed).allMatch(shard -> places.get(shard).hold() == Hold.HOME);
      assertThat(groups).containsAll(changed.stream().map(targets::get).toList());
      assertThat(busiest(targets, loads, groups))
          .isLessThanOrEqualTo(busiest(before, loads, groups));
      assertThat(spread(targets, groups)).isLessThanOrEqualTo(Math.max(1, spread(before, groups)));
    }
  }

  @Test
  @Tag("slow")
  void exhaustiveSearchFindsNoFurtherStep() {
    Random random = new Random(5);
    int helped = 0;
    for (int round = 0; round < 3_000; round++) {
      SortedSet<Integer> groups = groups(2 + random.nextInt(4));
      List<ShardAssignment> places = places(random.nextInt(30), random);
      List<Load> loads = loads(places.size(), random);

      List<Integer> targets = LoadRebalancer.targets(places, loads, groups, NONE, 1_000);

      List<Integer> changed = changed(gids(places), targets);
      long worth = worth(targets, loads, groups);
      assertThat(bestStep(targets, free(places), loads, groups)).isLessThan(worth);
      assertThat(changed.isEmpty())
          .isEqualTo(bestStep(gids(places), free(places), loads, groups) < worth);
      helped += changed.isEmpty() ? 0 : 1;
    }
    assertThat(helped).isBetween(300, 2_700);
  }

  @Test
  void aSecondPlanFromTheSameLoadsMovesNothing() {
    Random random = new Random(7);
    for (int round = 0; round < 1_000; round++) {
      SortedSet<Integer> groups = groups(2 + random.nextInt(4));
      List<ShardAssignment> places = places(64, random);
      List<Load> loads = loads(places.size(), random);
      List<Integer> first = LoadRebalancer.targets(places, loads, groups, NONE, 1_000);
      assertThat(LoadRebalancer.targets(moved(places, first), loads, groups, NONE, 1_000))
          .isEqualTo(first);
    }
  }

  @Test
  @Tag("slow")
  void fluctuatingLoadsDoNotCauseOscillation() {
    Random random = new Random(11);
    int moves = 0;
    for (int round = 0; round < 100; round++) {
      SortedSet<Integer> groups = groups(3);
      List<Load> loads = loads(64, random);
      List<ShardAssignment> places = even(64, 3);
      places = moved(places, LoadRebalancer.targets(places, loads, groups, NONE, 1_000));
      for (int minute = 0; minute < 100; minute++) {
        List<Load> now =
            loads.stream()
                .map(load -> new Load(load.operations() * (90 + random.nextInt(21)) / 100, 0))
                .toList();
        List<Integer> targets = LoadRebalancer.targets(places, now, groups, NONE, 1_000);
        moves += changed(gids(places), targets).size();
        places = moved(places, targets);
      }
    }
    assertThat(moves).isLessThan(100);
  }

  @Test
  void rebalanceByCountPreservesRebalanceByLoad() {
    Random random = new Random(13);
    for (int round = 0; round < 1_000; round++) {
      int groups = 1 + random.nextInt(6);
      List<ShardAssignment> places = even(64, groups);
      List<Integer> byLoad =
          LoadRebalancer.targets(places, loads(64, random), groups(groups), NONE, 1_000);
      assertThat(Rebalancer.targets(moved(places, byLoad), groups(groups))).isEqualTo(byLoad);
    }
  }

  @Test
  void groupOfAHotShardShedsOthersExceptRecentlyMovedOnes() {
    List<ShardAssignment> places =
        new ArrayList<>(Collections.nCopies(3, new ShardAssignment(1, Hold.HOME)));
    places.addAll(Collections.nCopies(3, new ShardAssignment(2, Hold.HOME)));
    List<Load> loads =
        IntStream.of(9_000, 4_000, 3_000, 10, 20, 30).mapToObj(n -> new Load(n, 0)).toList();
    SortedSet<Integer> groups = groups(2);
    assertThat(LoadRebalancer.targets(places, loads, groups, NONE, 2))
        .isEqualTo(List.of(2, 1, 1, 1, 2, 2));
    assertThat(LoadRebalancer.targets(places, loads, groups, new TreeSet<>(List.of(0)), 2))
        .isEqualTo(List.of(1, 2, 1, 1, 2, 2));
    assertThat(LoadRebalancer.targets(places, loads, groups, NONE, 1)).isEqualTo(gids(places));
  }

  /** The gain of the best possible step, by brute force. */
  private static long bestStep(
      List<Integer> targets, List<Integer> free, List<Load> loads, SortedSet<Integer> groups) {
    long best = 0;
    for (int given : free) {
      for (int to : groups) {
        int from = targets.get(given);
        if (!groups.contains(from) || load(from, targets, loads) <= load(to, targets, loads)) {
          continue;
        }
        List<Integer> after = new ArrayList<>(targets);
        after.set(given, to);
        if (count(from, targets) <= count(to, targets)) {
          List<Integer> lightest =
              free.stream()
                  .filter(shard -> targets.get(shard) == to)
                  .sorted((a, b) -> Long.compare(operations(a, loads), operations(b, loads)))
                  .toList();
          if (lightest.isEmpty()) {
            continue;
          }
          after.set(lightest.get(0), from);
        }
        long busier = Math.max(load(from, after, loads), load(to, after, loads));
        best = Math.max(best, load(from, targets, loads) - busier);
      }
    }
    return best;
  }

  private static long worth(List<Integer> targets, List<Load> loads, SortedSet<Integer> groups) {
    long all = groups.stream().mapToLong(gid -> load(gid, targets, loads)).sum();
    return Math.max(60, all / groups.size() / 8);
  }

  private static long busiest(List<Integer> targets, List<Load> loads, SortedSet<Integer> groups) {
    return groups.stream().mapToLong(gid -> load(gid, targets, loads)).max().orElseThrow();
  }

  private static long spread(List<Integer> targets, SortedSet<Integer> groups) {
    List<Long> counts = groups.stream().map(gid -> count(gid, targets)).toList();
    return Collections.max(counts) - Collections.min(counts);
  }

  private static long load(int gid, List<Integer> targets, List<Load> loads) {
    return IntStream.range(0, targets.size())
        .filter(shard -> targets.get(shard) == gid)
        .mapToLong(shard -> operations(shard, loads))
        .sum();
  }

  private static long count(int gid, List<Integer> targets) {
    return targets.stream().filter(target -> target == gid).count();
  }

  private static long operations(int shard, List<Load> loads) {
    return loads.get(shard).operations();
  }

  private static List<Integer> changed(List<Integer> before, List<Integer> after) {
    return IntStream.range(0, before.size())
        .filter(shard -> !before.get(shard).equals(after.get(shard)))
        .boxed()
        .toList();
  }

  private static List<Integer> free(List<ShardAssignment> places) {
    return new ArrayList<>(
        IntStream.range(0, places.size())
            .filter(shard -> places.get(shard).hold() == Hold.HOME)
            .boxed()
            .toList());
  }

  private static List<Integer> gids(List<ShardAssignment> places) {
    return places.stream().map(ShardAssignment::gid).toList();
  }

  private static List<ShardAssignment> moved(List<ShardAssignment> places, List<Integer> targets) {
    return IntStream.range(0, places.size())
        .mapToObj(shard -> new ShardAssignment(targets.get(shard), places.get(shard).hold()))
        .toList();
  }

  private static SortedSet<Integer> groups(int count) {
    return new TreeSet<>(IntStream.rangeClosed(1, count).boxed().toList());
  }

  private static List<ShardAssignment> even(int shards, int groups) {
    return IntStream.range(0, shards)
        .mapToObj(shard -> new ShardAssignment(1 + shard % groups, Hold.HOME))
        .toList();
  }

  /** Includes shards of removed groups and shards that may not move. */
  private static List<ShardAssignment> places(int count, Random random) {
    return IntStream.range(0, count)
        .mapToObj(
            shard ->
                new ShardAssignment(
                    random.nextInt(8), random.nextInt(5) == 0 ? Hold.PINNED : Hold.HOME))
        .toList();
  }

  /** A skewed distribution: many light shards and few heavy ones. */
  private static List<Load> loads(int count, Random random) {
    return IntStream.range(0, count)
        .mapToObj(
            shard -> new Load((long) (100 / (0.005 + random.nextDouble())), random.nextInt(1_000)))
        .toList();
  }
}
