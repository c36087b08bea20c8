package io.flotilla.bench.drill;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.v1.JoinRequest;
import io.flotilla.v1.LeaveRequest;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** Drills that change the configuration and inject no faults. One thread. */
final class ConfigChanges {
  private static final long REST_MILLIS = 1_000;
  private static final int STORM_SHARDS = 12;

  private ConfigChanges() {}

  /** Repeatedly joins a group, waits until it has its shards, and removes it again. */
  static void joinLeave(DrillContext context) {
    while (context.goesOn()) {
      int gid = context.map().groups().lastKey() + 1;
      JoinRequest join = JoinRequest.newBuilder().addGroups(context.site().group(gid)).build();
      RecordedLoad.Fault joins = context.fault("group %d joins", gid);
      context.ask(() -> context.admin().join(join));
      context.settle();
      joins.over();
      context.hold(REST_MILLIS);
      RecordedLoad.Fault leaves = context.fault("group %d leaves", gid);
      LeaveRequest leave = LeaveRequest.newBuilder().addGids(gid).build();
      context.ask(() -> context.admin().leave(leave));
      context.settle();
      context.until("group " + gid + " is gone", () -> !context.map().groups().containsKey(gid));
      leaves.over();
      context.hold(REST_MILLIS);
    }
  }

  /** Moves random shards to random groups, in rounds without a pause. */
  static void moveStorm(DrillContext context) {
    while (context.goesOn()) {
      moveSome(context);
    }
  }

  /** Moves random shards to random groups, and waits for them. */
  static void moveSome(DrillContext context) {
    ShardMap map = context.map();
    List<Integer> gids = List.copyOf(map.groups().keySet());
    RecordedLoad.Fault storm = context.fault("%d shards are moved", STORM_SHARDS);
    for (int shard : drawn(context.random(), map.shardCount())) {
      int to = context.any(gids);
      context.ask(() -> context.admin().move(shard, to));
    }
    context.settle();
    storm.over();
  }

  /** Draws distinct shards, because a moving shard cannot be redirected. */
  private static NavigableSet<Integer> drawn(RandomGenerator random, int shards) {
    TreeSet<Integer> drawn = new TreeSet<>();
    while (drawn.size() < Math.min(STORM_SHARDS, shards)) {
      drawn.add(random.nextInt(shards));
    }
    return drawn;
  }
}
