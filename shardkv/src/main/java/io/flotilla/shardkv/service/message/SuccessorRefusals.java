package io.flotilla.shardkv.service.message;

import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.TransactionLimits;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.group.ReservedCodec;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.Reservation;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.List;
import java.util.Optional;

/** Refuses the calls of a cluster that has a successor, and names that one. On the group's loop. */
public final class SuccessorRefusals {
  private SuccessorRefusals() {}

  /** The refusal of a read that was just evaluated; empty if it may be answered. */
  public static Optional<Outcome> refusalOfRead(KvMachine machine, Operation read) {
    if (read.getOfCopy()) {
      return Optional.empty();
    }
    // A successor is promoted after all shards are demoted, so any one of them can tell.
    return read.hasScan()
        ? read.getScan().getShardsList().stream()
            .filter(shard -> hasRows(machine, shard))
            .findFirst()
            .flatMap(shard -> refusal(machine, shard))
        : refusal(machine, read.getShard());
  }

  /** Whether this replica knows that the cluster has a successor. */
  public static boolean hasSuccessor(KvMachine machine, int shard) {
    return refusal(machine, shard).filter(refused -> refused.getRefusal().hasLineage()).isPresent();
  }

  /** Adds the successor to the refusal of a write, whose recorded answer has no room for it. */
  public static Outcome named(KvMachine machine, Operation write, Outcome outcome) {
    if (!outcome.getRefusal().getReserved()) {
      return outcome;
    }
    List<Integer> others =
        TransactionLimits.keys(write.getDecide().getPart()).stream()
            .map(key -> KeySlot.shard(key, write.getShardCount()))
            .toList();
    return refusal(machine, write.getShard()).or(() -> refusal(machine, others)).orElse(outcome);
  }

  private static Optional<Outcome> refusal(KvMachine machine, List<Integer> shards) {
    for (int shard : shards) {
      Optional<Outcome> refusal = refusal(machine, shard);
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return Optional.empty();
  }

  private static Optional<Outcome> refusal(KvMachine machine, int shard) {
    if (!hasRows(machine, shard)) {
      return Optional.empty();
    }
    if (!machine.isOpen()) {
      return Optional.of(Refusals.notLeader(0));
    }
    try {
      Reservation reservation = machine.reservation(shard);
      return reservation.isSuperseded()
          ? Optional.of(Refusals.superseded(ReservedCodec.message(reservation.lineage())))
          : Optional.empty();
    } catch (StoreDamage damage) {
      return Optional.of(Refusals.notLeader(0));
    }
  }

  /** The shard may have frozen since the call was evaluated, and then still has its rows. */
  private static boolean hasRows(KvMachine machine, int shard) {
    Phase phase = machine.shard(shard).phase();
    return phase.serves() || phase == Phase.FROZEN;
  }
}
