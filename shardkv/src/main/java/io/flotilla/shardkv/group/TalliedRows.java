package io.flotilla.shardkv.group;

import io.flotilla.shardkv.rules.ShardStates;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.KvStore;
import io.flotilla.shardkv.store.row.Namespace;
import java.util.Optional;
import java.util.function.Supplier;

/** The live rows according to the tallies of the shards. A namespace that has left has none. */
record TalliedRows(Supplier<ShardStates> states) implements KvStore.LiveRows {
  @Override
  public long rows(Namespace namespace) {
    return tally(namespace).map(ShardState.Tally::rows).orElse(0L);
  }

  @Override
  public long bytes(Namespace namespace) {
    return tally(namespace).map(ShardState.Tally::bytes).orElse(0L);
  }

  private Optional<ShardState.Tally> tally(Namespace namespace) {
    return Optional.of(states.get().get(namespace.shard()))
        .filter(state -> state.rowEpoch() == namespace.epoch())
        .map(ShardState::tally);
  }
}
