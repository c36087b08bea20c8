package io.flotilla.shardkv.service.gate;

import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.service.message.Intake;
import io.flotilla.shardkv.service.message.Refusals;
import io.flotilla.shardkv.service.message.RestoreRefusals;
import io.flotilla.shardkv.service.message.SuccessorRefusals;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.Optional;

/**
 * Refuses calls because of the state of the whole cluster. Every call asks {@link #refusalOfCall}
 * when it enters, and every read asks {@link #refusalOfRead} when it is evaluated, on a leader as
 * on a follower. The replicated rules refuse the writes of a reserved shard. On the group's loop.
 */
public final class ClusterGate {
  private ClusterGate() {}

  /** An unborn cluster takes only the calls that give it its first reservation. */
  public static Optional<Outcome> refusalOfCall(NodeState node, Operation call) {
    return node.isUnborn() && !call.hasReservation() && !call.hasReservedStep()
        ? Optional.of(Refusals.unavailable(NodeState.UNBORN))
        : Optional.empty();
  }

  /**
   * The refusal of a standby, or of a cluster that has a successor or that a restore has closed. A
   * stale get accepts old data, but not the half of a restore.
   */
  public static Optional<Outcome> refusalOfRead(KvMachine machine, Operation read) {
    Optional<Outcome> ofOldData =
        Intake.isStale(read) ? Optional.empty() : SuccessorRefusals.refusalOfRead(machine, read);
    return ofOldData.isPresent() ? ofOldData : RestoreRefusals.ofRead(machine, read);
  }
}
