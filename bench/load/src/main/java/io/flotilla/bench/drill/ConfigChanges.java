package io.flotilla.bench.drill;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.bench.drill.history.StepOutcome;
import io.flotilla.v1.JoinGroup;
import io.flotilla.v1.JoinRequest;
import io.flotilla.v1.LeaveRequest;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Drills that change the configuration and inject no faults. One thread. */
final class ConfigChanges {
  private static final long REST_MILLIS = 1_000;
  private static final int STORM_SHARDS = 12;

  private ConfigChanges() {}

  /** Repeatedly joins a group, waits until it has its shards, and removes it again. */
  static void joinLeave(DrillContext context) {
    while (context.goesOn()) {
      int gid =
          context.loan().map(ShardLoan::gid).orElseGet(() -> context.map().groups().lastKey() + 1);
      RecordedLoad.Fault joins = context.fault("group %d joins", gid);
      join(context, context.site().group(gid));
      context.settle();
      joins.over();
      context.hold(REST_MILLIS);
      RecordedLoad.Fault leaves = context.fault("group %d leaves", gid);
      Optional<String> stalled = leave(context, gid);
      leaves.over(new StepOutcome(stalled, ""));
      if (stalled.isPresent()) {
        return;
      }
      context.hold(REST_MILLIS);
    }
  }

  static void join(DrillContext context, JoinGroup group) {
    if (context.loan().isEmpty()) {
      context.ask(() -> context.admin().join(JoinRequest.newBuilder().addGroups(group).build()));
      return;
    }
    ShardLoan loan = context.loan().get();
    loan.join(group);
    ShardMap map = context.map();
    int share = Math.max(1, map.shardCount() / map.groups().size());
    drawn(context, loan.shards(), share).forEach(shard -> loan.move(shard, group.getGid()));
  }

  /** Returns what has stalled, if anything. */
  static Optional<String> leave(DrillContext context, int gid) {
    if (context.loan().isPresent()) {
      return context.loan().get().putBack();
    }
    context.ask(() -> context.admin().leave(LeaveRequest.newBuilder().addGids(gid).build()));
    context.settle();
    return new RetryingAdmin(context.admin()).until(() -> !context.map().groups().containsKey(gid));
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
    Optional<ShardLoan> loan = context.loan();
    List<Integer> gids = loan.map(ShardLoan::groups).orElse(List.copyOf(map.groups().keySet()));
    List<Integer> shards =
        loan.map(ShardLoan::shards).orElse(IntStream.range(0, map.shardCount()).boxed().toList());
    RecordedLoad.Fault storm = context.fault("%d shards are moved", STORM_SHARDS);
    for (int shard : drawn(context, shards, STORM_SHARDS)) {
      int to = context.any(gids);
      loan.ifPresentOrElse(
          lent -> lent.move(shard, to), () -> context.ask(() -> context.admin().move(shard, to)));
    }
    context.settle();
    storm.over();
  }

  /** Draws distinct shards, because a moving shard cannot be redirected. */
  private static NavigableSet<Integer> drawn(
      DrillContext context, List<Integer> shards, int count) {
    TreeSet<Integer> drawn = new TreeSet<>();
    while (drawn.size() < Math.min(count, shards.size())) {
      drawn.add(context.any(shards));
    }
    return drawn;
  }
}
