package io.flotilla.bench.simulation.judge;

import io.flotilla.base.check.Check;
import io.flotilla.raft.GroupId;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.shardctrler.state.Move;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import java.util.List;
import java.util.Optional;

/**
 * I9: every move can still end with one owner. A shard in transit belongs to a move that the
 * controller still drives, the destination of a committed move has the whole shard, and the source
 * of an aborted move still has it. The liveness check verifies that moves do end.
 */
final class MoveCanFinish implements Truth.Listener {
  private final Truth truth;

  MoveCanFinish(Truth truth) {
    this.truth = truth;
  }

  @Override
  public void advanced(Truth.Group group, List<ShardState> before) {
    truth.controller().ifPresent(controller -> check(group, controller));
  }

  @Override
  public void decided(ControllerState controller) {
    truth.groups().forEach(group -> check(group, controller));
  }

  private void check(Truth.Group group, ControllerState controller) {
    if (truth.isGone(group.id)) {
      return;
    }
    for (int shard = 0; shard < group.shards.size(); shard++) {
      ShardState state = group.shard(shard);
      boolean isOnItsWay = state.phase() != Phase.ABSENT && state.phase() != Phase.SERVING;
      Optional<Move> move = controller.move(state.transit().move());
      Check.that(
          !isOnItsWay || move.isPresent(),
          "move can finish: shard %d is %s at group %s for move %d, which is not running",
          shard,
          state.phase(),
          group.id,
          state.transit().move());
      move.ifPresent(live -> check(group.id, live, state));
    }
  }

  /** The state of {@code live}'s shard at a group that knows of the move. */
  static void check(GroupId group, Move live, ShardState state) {
    boolean isTarget = group.equals(new GroupId(live.to(), live.toIncarnation()));
    Check.that(
        live.phase() != Move.Phase.COMMITTED || !isTarget || state.phase() != Phase.STAGING,
        "move can finish: move %d is committed and its target %s lacks rows",
        live.id(),
        group);
    Check.that(
        live.phase() != Move.Phase.ABORTED || isTarget || state.phase() != Phase.ABSENT,
        "move can finish: move %d is aborted and its source %s has dropped the shard",
        live.id(),
        group);
  }
}
