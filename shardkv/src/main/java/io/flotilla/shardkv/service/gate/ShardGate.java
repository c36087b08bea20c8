package io.flotilla.shardkv.service.gate;

import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.service.call.Admission;
import io.flotilla.shardkv.service.call.PendingOperation;
import io.flotilla.shardkv.service.message.Intake;
import io.flotilla.shardkv.service.message.Refusals;
import io.flotilla.shardkv.service.queue.WaitQueue;
import io.flotilla.shardkv.service.queue.WaitingCall;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.Optional;

/**
 * Lets a call pass if its group serves the shard. Otherwise it parks the call while the shard
 * moves, or redirects it to the owner. Owned by the loop.
 */
public final class ShardGate {
  private final WaitQueue parked;
  private final NodeState nodeState;
  private final Admission admission;

  public ShardGate(WaitQueue parked, NodeState nodeState, Admission admission) {
    this.parked = parked;
    this.nodeState = nodeState;
    this.admission = admission;
  }

  /** Returns true if the shard is served here. Otherwise the call has been parked or refused. */
  public boolean pass(OpenGroup group, PendingOperation operation) {
    if (Intake.listsShards(operation.request())) {
      return true; // The answer lists the shards that it covers.
    }
    int shard = operation.request().getShard();
    ShardState state = group.machine().shard(shard);
    if (state.phase().serves()) {
      return true;
    }
    if (!state.phase().parks()) {
      operation.complete(Refusals.wrongOwner(state.forward()));
    } else if (hasMovedAway(group, shard)) {
      ShardEntry entry = nodeState.map().orElseThrow().shard(shard);
      operation.complete(Refusals.wrongOwner(new ShardState.Forward(entry.owner(), entry.epoch())));
    } else {
      parked.hold(
          shard,
          WaitingCall.of(operation),
          () -> !nodeState.ledGroup(group.gid()).equals(Optional.of(group)) || !parks(group, shard),
          () -> admission.admit(operation, true));
    }
    return false;
  }

  /** Whether calls for the shard must still wait for its move to be decided. */
  private boolean parks(OpenGroup group, int shard) {
    return group.machine().shard(shard).phase().parks() && !hasMovedAway(group, shard);
  }

  /**
   * Whether the map proves that a shard frozen here has another owner, at or above the epoch of its
   * move. If the map names this group at that epoch, the move was aborted and END will follow.
   */
  private boolean hasMovedAway(OpenGroup group, int shard) {
    ShardState state = group.machine().shard(shard);
    Optional<ShardMap> newest = nodeState.map();
    // A restarted node may replay a freeze before it has a map.
    if (newest.isEmpty() || state.phase() != Phase.FROZEN) {
      return false;
    }
    ShardEntry entry = newest.get().shard(shard);
    return entry.owner() != group.gid() && entry.epoch() >= state.transit().epoch();
  }
}
