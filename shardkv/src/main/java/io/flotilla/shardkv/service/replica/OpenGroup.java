package io.flotilla.shardkv.service.replica;

import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.RaftGroup;
import io.flotilla.shardkv.group.KvCommandCodec;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.rules.state.Reservation;
import io.flotilla.shardkv.service.call.Admission;
import io.flotilla.shardkv.service.call.PendingOperation;
import io.flotilla.shardkv.service.queue.WaitingRoom;
import io.flotilla.shardkv.service.replica.PausableGroup.Pause;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.v1.CutGuard;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.ProvisionalOutcome;
import io.flotilla.v1.ReservedStepRequest;
import io.flotilla.v1.TransactRequest;
import io.flotilla.v1.WitnessAnswer;
import java.util.Optional;

/**
 * A group of shards with a replica here. Owned by the loop.
 *
 * @param raft its consensus
 * @param machine its state
 * @param log shares out the room in its log
 * @param copies keeps writes from outrunning the copies of its shards
 */
public record OpenGroup(PausableGroup raft, KvMachine machine, LogGate log, CopyGate copies) {
  /** Wraps a replica, so that a cut can pause its proposals. */
  public OpenGroup(
      RaftGroup<KvResult> raft,
      KvMachine machine,
      EraOpener opener,
      WaitingRoom room,
      long logBytesMax) {
    this(
        new PausableGroup(raft, opener, room),
        machine,
        new LogGate(room, logBytesMax),
        new CopyGate(room, machine, raft::isLeader));
  }

  public int gid() {
    return raft.id().gid();
  }

  /** Whether the local replica considers itself the leader. */
  public boolean isLedHere() {
    return raft.isLeader();
  }

  /** What the witnesses of a read at this replica must confirm. */
  public ProvisionalOutcome.Leader asLeader() {
    GroupStatus status = raft.status();
    return ProvisionalOutcome.Leader.newBuilder()
        .setIncarnation(raft.id().incarnation())
        .setTerm(status.term())
        .setReplica(raft.replica())
        .addAllVoters(status.membership().voters())
        .addAllOutgoing(status.membership().outgoing())
        .build();
  }

  /** What the replica can tell as a witness; empty if it follows no leader. */
  public Optional<WitnessAnswer.Follower> asFollower() {
    long term = raft.followedTerm();
    return term == 0
        ? Optional.empty()
        : Optional.of(
            WitnessAnswer.Follower.newBuilder()
                .setGroup(gid())
                .setIncarnation(raft.id().incarnation())
                .setTerm(term)
                .setReplica(raft.replica())
                .build());
  }

  /** Whether the replica has applied all entries of earlier terms. */
  public boolean isCurrent() {
    return machine.applied().term() == raft.status().term();
  }

  /** Whether the replica is open and leads, so that a call has a reason to wait for it. */
  public boolean takesCalls() {
    return machine.isOpen() && isLedHere();
  }

  /**
   * The reservation of shard 0, which holds the role of the cluster. It is empty if this group does
   * not serve that shard, or if the replica is damaged.
   */
  public Optional<Reservation> firstReservation() {
    try {
      return machine.shard(0).phase().serves()
          ? Optional.of(machine.reservation(0))
          : Optional.empty();
    } catch (StoreDamage damage) {
      return Optional.empty();
    }
  }

  /** Returns true unless the write would spoil a cut. It is then admitted again after that cut. */
  public boolean passCut(PendingOperation operation, Admission admission) {
    if (operation.request().getDecide().getParticipantsCount() > 0) {
      return raft.pass(Pause.DECIDES, operation, admission);
    }
    return !beginsInterval(operation.request().getReservedStep())
        || raft.pass(Pause.FREEZES, operation, admission);
  }

  /**
   * Adds a guard to the vote of a home shard. A transaction that checks keys without locking them
   * needs it: nothing keeps a later writer of those keys, and then a cut, from passing its decide.
   */
  public Outcome guarded(Operation prepare, Outcome vote) {
    if (!vote.hasPrepare() || prepare.getPrepare().getHome() != prepare.getShard()) {
      return vote;
    }
    CutGuard.Builder guard =
        CutGuard.newBuilder()
            .setTerm(isLedHere() ? raft.term() : 0)
            .setEpoch(machine.shard(prepare.getShard()).epoch())
            .setIndex(machine.applied().index());
    return vote.toBuilder().setPrepare(vote.getPrepare().toBuilder().setGuard(guard)).build();
  }

  /** Whether a decide has no guard, or one that no cut can have passed. */
  public boolean holdsGuardOf(Operation decide) {
    TransactRequest part = decide.getDecide().getPart();
    CutGuard guard = part.getGuard();
    return !part.hasGuard()
        || (guard.getTerm() == raft.term()
            && guard.getEpoch() == machine.shard(decide.getShard()).epoch()
            && guard.getIndex() > raft.lookedIndex());
  }

  /** A busy mirror would begin its next interval before the rounds of any cut are over. */
  private boolean beginsInterval(ReservedStepRequest step) {
    return step.hasRemember()
        && !step.getRemember().getReached()
        && firstReservation().filter(first -> !first.isBetweenMoments()).isPresent();
  }

  /** The proposal of a client's write has a result, so the gates stop counting it. */
  public void ended(PendingOperation operation) {
    log.ended(operation);
    copies.ended(operation);
  }

  /** Proposes a command of the node itself. */
  public void propose(KvCommand command, RaftGroup.ProposeCallback<KvResult> callback) {
    raft.propose(KvCommandCodec.encode(command), callback);
  }
}
