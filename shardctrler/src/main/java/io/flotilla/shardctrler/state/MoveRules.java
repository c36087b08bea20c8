package io.flotilla.shardctrler.state;

import io.flotilla.base.shard.ShardEntry;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlCommand.Ack;
import io.flotilla.shardctrler.command.CtrlCommand.Acknowledge;
import io.flotilla.shardctrler.command.CtrlCommand.CommitMoves;
import io.flotilla.shardctrler.command.CtrlCommand.Ready;
import io.flotilla.shardctrler.command.CtrlCommand.StartMoves;
import io.flotilla.shardctrler.command.CtrlResult;
import io.flotilla.shardctrler.command.CtrlResult.Refused;
import java.util.List;
import java.util.Optional;

/**
 * Rules about moves in progress. The driver's commands may be late or duplicated, so invalid items
 * are skipped. Only an operator's command is refused.
 */
final class MoveRules {
  private final ControllerState state;
  private final ShardRules shards;
  private final GroupRules groups;

  MoveRules(ControllerState state, ShardRules shards, GroupRules groups) {
    this.state = state;
    this.shards = shards;
    this.groups = groups;
  }

  CtrlResult start(StartMoves start) {
    for (int shard : start.shards()) {
      boolean isShard = shard >= 0 && shard < state.draft().shardCount();
      if (isShard && state.moveOf(shard).isEmpty()) {
        ShardEntry entry = state.entry(shard);
        if (entry.target() != entry.owner() && state.isStaying(entry.target())) {
          state.begin(shard);
        }
      }
    }
    return shards.changed();
  }

  CtrlResult commit(CommitMoves commit) {
    for (Ready ready : commit.ready()) {
      Optional<Move> found = state.move(ready.move());
      // A READY from an earlier incarnation of the target does not count: its rows are gone.
      // SAFETY commit-only-a-copy-that-is-ready: in the incarnation that holds the rows
      if (found.isPresent()
          && found.get().phase() == Move.Phase.COPY
          && ready.incarnation() == found.get().toIncarnation()) {
        Move move = found.get();
        state.draft().setOwner(move.shard(), move.to(), move.newEpoch());
        state.advance(move.committed(ready.tally()));
      }
    }
    return shards.changed();
  }

  CtrlResult abort(CtrlCommand.AbortMove abort) {
    Optional<Move> found = state.move(abort.move());
    // SAFETY abort-only-before-commit: a move has exactly one outcome
    if (found.isPresent() && found.get().phase() == Move.Phase.COPY) {
      shards.abort(found.get(), abort.reason());
    }
    return shards.changed();
  }

  CtrlResult cancel(long id) {
    Optional<Move> found = state.move(id);
    if (found.isEmpty()) {
      boolean isOver =
          state.finished().stream().anyMatch(move -> move.id() == id)
              || state.replacements.ended().stream().anyMatch(each -> each.id() == id);
      return new Refused(
          "move " + Long.toUnsignedString(id) + (isOver ? " has finished" : " is unknown"));
    }
    Move move = found.get();
    // SAFETY committed-is-final: a commit cannot be undone
    if (move.phase() == Move.Phase.COMMITTED) {
      return new Refused("move " + id + " has committed and cannot be cancelled");
    }
    if (move.isFirstOwnership()) {
      return new Refused("move " + id + " gives shard " + move.shard() + " its first owner");
    }
    if (move.phase() == Move.Phase.COPY) {
      shards.abort(move, "cancelled");
      // Otherwise the planner would restart the move immediately.
      state.draft().setTarget(move.shard(), move.from());
      if (state.placement().isEnabled() && state.featureLevel() >= ReplayedLevels.MANUAL_SHARDS) {
        state.placement().manualShards.add(move.shard());
      }
    }
    return shards.changed(
        state.leaving.contains(state.entry(move.shard()).target())
            ? List.of("group " + move.from() + " keeps the shard until you run 'ctl leave' again")
            : List.of());
  }

  CtrlResult acknowledge(Acknowledge acknowledge) {
    for (Ack ack : acknowledge.acks()) {
      state
          .move(ack.move())
          .filter(move -> move.phase() != Move.Phase.COPY && isOf(ack, move))
          .ifPresent(move -> state.advance(move.acked(ack.isTarget(), ack.tally())));
    }
    groups.removeEmptied();
    return shards.changed();
  }

  private static boolean isOf(Ack ack, Move move) {
    return ack.incarnation() == (ack.isTarget() ? move.toIncarnation() : move.fromIncarnation());
  }
}
