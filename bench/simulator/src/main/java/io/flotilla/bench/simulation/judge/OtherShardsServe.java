package io.flotilla.bench.simulation.judge;

import io.flotilla.base.check.Check;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import java.util.List;

/** I11: a shard that is in no move stays in service while others move. */
final class OtherShardsServe implements Truth.Listener {
  private final Truth truth;

  OtherShardsServe(Truth truth) {
    this.truth = truth;
  }

  @Override
  public void advanced(Truth.Group group, List<ShardState> before) {
    for (int shard = 0; shard < before.size(); shard++) {
      boolean isStopped =
          before.get(shard).phase() == Phase.SERVING && group.shard(shard).phase() != Phase.SERVING;
      if (isStopped && !truth.isGone(group.id)) {
        Check.that(
            isMoving(shard, group.id.gid()),
            "undisturbed: shard %d is %s at group %s and in no move",
            shard,
            group.shard(shard).phase(),
            group.id);
      }
    }
  }

  private boolean isMoving(int shard, int gid) {
    return truth
        .controller()
        .flatMap(controller -> controller.moveOf(shard))
        .filter(move -> move.involves(gid))
        .isPresent();
  }
}
