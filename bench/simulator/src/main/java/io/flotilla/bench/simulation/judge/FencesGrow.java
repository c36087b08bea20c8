package io.flotilla.bench.simulation.judge;

import io.flotilla.base.check.Check;
import io.flotilla.shardkv.rules.state.ShardState;
import java.util.List;

/** I5: fences never decrease, and a shard's epoch never exceeds its fence. */
final class FencesGrow implements Truth.Listener {
  @Override
  public void advanced(Truth.Group group, List<ShardState> before) {
    for (int shard = 0; shard < group.shards.size(); shard++) {
      ShardState state = group.shard(shard);
      long fence = shard < before.size() ? before.get(shard).fence() : 0;
      Check.that(
          state.fence() >= fence && state.fence() >= state.epoch(),
          "fences: shard %d of group %s is at fence %d and epoch %d, its fence was %d",
          shard,
          group.id,
          state.fence(),
          state.epoch(),
          fence);
    }
  }
}
