package io.flotilla.bench.simulation.judge;

import io.flotilla.base.check.Check;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.row.Namespace;
import java.util.List;

/** I10: a released shard leaves neither rows nor counts behind. */
final class NothingLeft implements Truth.Listener {
  @Override
  public void advanced(Truth.Group group, List<ShardState> before) {
    if (before.stream().map(ShardState::phase).toList().equals(phases(group))) {
      return;
    }
    for (Namespace rows : group.furthest().namespaces()) {
      ShardState state = group.shard(rows.shard());
      Check.that(
          state.rowEpoch() == rows.epoch(),
          "nothing left: group %s has rows of shard %d from epoch %d, which is %s",
          group.id,
          rows.shard(),
          rows.epoch(),
          state.phase());
    }
    for (ShardState state : group.shards) {
      Check.that(
          state.phase() != Phase.ABSENT || state.tally().equals(ShardState.UNKNOWN.tally()),
          "nothing left: group %s counts %s of a shard it does not have",
          group.id,
          state.tally());
    }
  }

  private static List<Phase> phases(Truth.Group group) {
    return group.shards.stream().map(ShardState::phase).toList();
  }
}
