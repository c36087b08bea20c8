package io.flotilla.shardctrler.state;

import io.flotilla.base.shard.Epochs;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.shardctrler.command.CtrlCommand.Assign;
import io.flotilla.shardctrler.command.CtrlCommand.AssignAll;
import io.flotilla.shardctrler.command.CtrlCommand.Pin;
import io.flotilla.shardctrler.command.CtrlResult;
import io.flotilla.shardctrler.command.CtrlResult.Changed;
import io.flotilla.shardctrler.command.CtrlResult.Refused;
import io.flotilla.shardctrler.rebalance.Rebalancer;
import io.flotilla.shardctrler.rebalance.ShardAssignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Rules about where shards should be. */
final class ShardRules {
  private final ControllerState state;

  ShardRules(ControllerState state) {
    this.state = state;
  }

  CtrlResult assign(Assign assign) {
    Optional<String> fault = faultOf(assign);
    if (fault.isPresent()) {
      return new Refused(fault.get());
    }
    state.draft().setTarget(assign.shard(), assign.gid());
    return changed();
  }

  /** The state may have changed since the plan was made, so invalid assignments are skipped. */
  CtrlResult assignAll(AssignAll all) {
    for (Assign assign : all.assigns()) {
      // A recovery must get every shard out of a lost group, whoever has put it there.
      boolean isManual =
          state.featureLevel() >= ReplayedLevels.MANUAL_SHARDS
              && state.placement().isManualShard(assign.shard())
              && state.isStaying(state.entry(assign.shard()).owner());
      if (!isManual && faultOf(assign).isEmpty()) {
        state.draft().setTarget(assign.shard(), assign.gid());
      }
    }
    return changed();
  }

  CtrlResult rebalance() {
    if (state.staying().isEmpty()) {
      return new Refused("there is no group to give shards to");
    }
    spread();
    return changed();
  }

  CtrlResult pin(Pin pin) {
    if (isOutOfRange(pin.shard())) {
      return new Refused(noSuchShard(pin.shard()));
    }
    if (pin.pinned()) {
      state.pinned.add(pin.shard());
    } else {
      state.pinned.remove(pin.shard());
    }
    return changed();
  }

  /** Spreads the shards over the groups that stay, if any. */
  void spread() {
    spread(places(state));
  }

  private void spread(List<ShardAssignment> places) {
    if (state.staying().isEmpty()) {
      return;
    }
    List<Integer> targets = Rebalancer.targets(places, state.staying());
    for (int shard = 0; shard < targets.size(); shard++) {
      state.draft().setTarget(shard, targets.get(shard));
    }
  }

  /** Spreads the shards after a group has gone. Counts must not undo what load or bytes moved. */
  void spreadAfterLeave() {
    List<ShardAssignment> places = places(state);
    if (state.placement().isEnabled() && state.placement().followLoad() == FollowLoad.ALL) {
      // A pin holds a shard only in a group that stays.
      places.replaceAll(place -> new ShardAssignment(place.gid(), ShardAssignment.Hold.PINNED));
    }
    spread(places);
  }

  /** Where a rebalance would put the shards. */
  static List<Integer> planned(ControllerState state) {
    return Rebalancer.targets(places(state), state.staying());
  }

  /** Where the shards are assigned now. */
  private static List<ShardAssignment> places(ControllerState state) {
    List<ShardAssignment> places = new ArrayList<>();
    for (int shard = 0; shard < state.draft().shardCount(); shard++) {
      places.add(new ShardAssignment(state.entry(shard).target(), hold(state, shard)));
    }
    return places;
  }

  private Optional<String> faultOf(Assign assign) {
    int shard = assign.shard();
    int gid = assign.gid();
    if (isOutOfRange(shard)) {
      return Optional.of(noSuchShard(shard));
    }
    if (!state.draft().groups().containsKey(gid)) {
      return Optional.of("there is no group " + gid);
    }
    if (!state.isStaying(gid)) {
      return Optional.of("group " + gid + " is leaving");
    }
    if (state.entry(shard).target() == gid) {
      return Optional.empty();
    }
    if (state.pinned.contains(shard)) {
      return Optional.of("shard " + shard + " is pinned; unpin it first");
    }
    return state
        .moveOf(shard)
        .map(live ->
            String.format(
                Locale.ROOT,
                "shard %d is in move %d from group %d to group %d; wait for it or cancel it",
                shard,
                live.id(),
                live.from(),
                live.to()));
  }

  /** A forced recovery may complete a move that is copying, so that needs a high epoch too. */
  CtrlResult raiseEpochs(long floor) {
    if (floor < 0 || floor > Epochs.covering(Epochs.FLOOR_MAX)) {
      return new Refused("the epoch " + Long.toUnsignedString(floor) + " is too high");
    }
    state.epochFloor = Math.max(state.epochFloor, floor);
    for (Move move : List.copyOf(state.moves())) {
      if (move.phase() == Move.Phase.COPY && !move.isFirstOwnership() && move.newEpoch() <= floor) {
        abort(move, "the versions of the cluster are raised");
      }
    }
    return changed();
  }

  /** Aborts a move that is still copying. Its new epoch is never used. */
  Move abort(Move move, String reason) {
    Move aborted = move.aborted(reason);
    state.advance(aborted);
    state.draft().setOwner(move.shard(), move.from(), aborted.commandEpoch());
    return aborted;
  }

  CtrlResult changed() {
    return changed(List.of());
  }

  CtrlResult changed(List<String> warnings) {
    return new Changed(state.seal(), warnings);
  }

  private static ShardAssignment.Hold hold(ControllerState state, int shard) {
    if (state.pinned.contains(shard)) {
      return ShardAssignment.Hold.PINNED;
    }
    ShardEntry entry = state.entry(shard);
    if (entry.owner() == entry.target()) {
      return ShardAssignment.Hold.HOME;
    }
    return state.moveOf(shard).isPresent()
        ? ShardAssignment.Hold.MOVING
        : ShardAssignment.Hold.LOOSE;
  }

  private boolean isOutOfRange(int shard) {
    return shard < 0 || shard >= state.draft().shardCount();
  }

  private String noSuchShard(int shard) {
    return String.format(
        Locale.ROOT,
        "there is no shard %d; this cluster has 0 to %d",
        Integer.toUnsignedLong(shard),
        state.draft().shardCount() - 1);
  }
}
