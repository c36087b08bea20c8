package io.flotilla.shardctrler.placement;

import io.flotilla.base.shard.ShardEntry;
import io.flotilla.shardctrler.planner.ClusterFacts;
import io.flotilla.shardctrler.planner.GroupFacts;
import io.flotilla.shardctrler.state.ControllerState;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Keeps balancing from moving a shard into a new group until all replicas of that group work, for
 * one term of the controller's leader. Owned by the loop.
 *
 * <p>The replicated rule that creates a group assigns it shards at once. Its replicas are voters
 * from the start, so unlike a replica that is copied, none has shown that it can be reached. With a
 * closed peer port on one node, the other two would accept the shards, and each shard would go from
 * three working copies to two.
 *
 * <p>The absence of a fault is no proof, because a link counts as down only after several seconds.
 * So a group is closed until a survey has shown that its leader and each replica hear each other.
 */
final class NewGroupGate {
  /** The groups that this leader has seen without shards, and that still lack some. */
  private final NavigableSet<Integer> filling = new TreeSet<>();

  private final NavigableSet<Integer> working = new TreeSet<>();

  void record(ControllerState state, SurveyReports reports, ClusterFacts facts) {
    NavigableSet<Integer> receivers = newReceivers(state);
    filling.clear();
    filling.addAll(receivers);
    working.clear();
    for (GroupFacts group : facts.groups()) {
      if (filling.contains(group.gid())
          && facts.isSound(group)
          && state
              .group(group.gid())
              .filter(it -> reports.isLinked(it, group.leader()))
              .isPresent()) {
        working.add(group.gid());
      }
    }
  }

  /** The shards that balancing has assigned to new groups, and whose moves have not begun. */
  List<Integer> dueShards(ControllerState state) {
    NavigableSet<Integer> receivers = newReceivers(state);
    return IntStream.range(0, state.map().shardCount())
        .filter(shard -> receivers.contains(state.map().shard(shard).target()))
        .filter(shard -> isBalancing(state, shard) && state.moveOf(shard).isEmpty())
        .boxed()
        .toList();
  }

  /** The shards whose moves must not begin now. */
  List<Integer> heldShards(ControllerState state) {
    return dueShards(state).stream()
        // SAFETY new-groups-work-before-they-get-shards: a shard would lose a working copy
        .filter(shard -> !working.contains(state.map().shard(shard).target()))
        .toList();
  }

  private NavigableSet<Integer> newReceivers(ControllerState state) {
    NavigableSet<Integer> receivers = new TreeSet<>();
    IntStream.range(0, state.map().shardCount())
        .filter(shard -> isBalancing(state, shard))
        .forEach(shard -> receivers.add(state.map().shard(shard).target()));
    if (!receivers.isEmpty()) {
      state.map().shards().stream()
          .map(ShardEntry::owner)
          .filter(gid -> !filling.contains(gid))
          .forEach(receivers::remove);
    }
    return receivers;
  }

  /** First owners, recoveries and an operator's moves, joins and leaves wait for nothing. */
  private static boolean isBalancing(ControllerState state, int shard) {
    ShardEntry entry = state.map().shard(shard);
    return entry.owner() != entry.target()
        && state.isStaying(entry.owner())
        && !state.placement().isManualShard(shard)
        && !state.placement().isManual(entry.target());
  }
}
