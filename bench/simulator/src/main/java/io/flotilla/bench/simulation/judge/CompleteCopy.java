package io.flotilla.bench.simulation.judge;

import io.flotilla.base.check.Check;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import java.util.List;

/**
 * A copy never fails the destination's count of rows and bytes, and a source that has dropped a
 * change never freezes. Either would only abort the move, so no other judge would see the bug. But
 * the count misses a lost write that leaves a value's length unchanged.
 */
final class CompleteCopy implements Truth.Listener {
  @Override
  public void advanced(Truth.Group group, List<ShardState> before) {
    for (int shard = 0; shard < group.shards.size(); shard++) {
      ShardState state = group.shard(shard);
      if (state.transit().isStuck()) {
        Check.that(
            state.phase() != Phase.STAGING && state.phase() != Phase.FROZEN,
            "complete copy: shard %d of group %s is %s with %s",
            shard,
            group.id,
            state.phase(),
            state.transit());
      }
    }
  }
}
