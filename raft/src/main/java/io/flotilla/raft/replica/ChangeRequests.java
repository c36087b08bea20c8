package io.flotilla.raft.replica;

import io.flotilla.base.Meter;
import io.flotilla.raft.ChangeResult;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.Membership;
import io.flotilla.raft.RaftGroup;
import io.flotilla.raft.RaftGroup.ChangeCallback;
import io.flotilla.raft.RaftGroup.TransferCallback;
import io.flotilla.raft.TransferResult;
import io.flotilla.raft.core.RaftCore;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * Starts one group's membership changes and leadership transfers, requested or automatic, and holds
 * their callbacks: at most one of each kind. Owned by the loop.
 */
final class ChangeRequests {
  /** Ticks (half a heartbeat each) to wait for a new leader after stepping down. */
  private static final int TICKS_WITHOUT_LEADER = 100;

  private final RaftCore core;
  private final Meter meter;
  private final IntConsumer onTransfer;
  private Optional<ChangeCallback> change = Optional.empty();
  private Optional<TransferCallback> transfer = Optional.empty();
  private long termOfTransfer;
  private int ticksWithoutLeader;
  private long ticksLed;

  /** The last term in which this leader was asked for by name. */
  private long chosenTerm;

  ChangeRequests(RaftCore core, ReplicaPorts ports) {
    this.core = core;
    this.meter = ports.meter();
    this.onTransfer = ports.onTransfer();
  }

  /** See {@link RaftGroup#changeMembers}; returns whether the change is still running. */
  boolean begin(Membership target, ChangeCallback callback) {
    Optional<ChangeResult> end = core.changeMembers(target);
    if (end.isPresent()) {
      callback.onResult(end.get());
      return false;
    }
    if (target.voters().size() % 2 == 0) {
      meter.count("flotilla_raft_even_voters_total", 1);
    }
    change = Optional.of(callback);
    return true;
  }

  /** See {@link RaftGroup#transferLeader}; returns whether the transfer is still running. */
  boolean begin(int node, TransferCallback callback) {
    Optional<TransferResult> end = core.transferTo(node);
    if (end.isPresent()) {
      if (end.get() instanceof TransferResult.Done) {
        chosenTerm = core.term();
      }
      callback.onResult(end.get());
      return false;
    }
    onTransfer.accept(node);
    transfer = Optional.of(callback);
    termOfTransfer = core.status().term();
    ticksWithoutLeader = 0;
    return true;
  }

  void ended(ChangeResult result) {
    Optional<ChangeCallback> waiting = change;
    change = Optional.empty();
    waiting.ifPresent(callback -> callback.onResult(result));
  }

  void ended(TransferResult result) {
    Optional<TransferCallback> waiting = transfer;
    transfer = Optional.empty();
    waiting.ifPresent(callback -> callback.onResult(result));
  }

  /** Handles a new status. Lost leadership interrupts a change and completes a transfer. */
  void statusChanged(GroupStatus status) {
    if (status.isLeader()) {
      if (status.term() != termOfTransfer) {
        ended(new TransferResult.TimedOut()); // The target lost its election.
      }
    } else {
      ticksLed = 0;
      ended(new ChangeResult.Unknown());
      if (status.leader() != 0) {
        ended(new TransferResult.Done(status.leader()));
      }
    }
  }

  boolean isChangingMembers() {
    return change.isPresent();
  }

  /** Whether no request needs ticks to time out. */
  boolean isIdle() {
    return transfer.isEmpty();
  }

  void tick() {
    if (core.isLeader()) {
      ticksLed++;
    } else if (transfer.isPresent() && ++ticksWithoutLeader >= TICKS_WITHOUT_LEADER) {
      ended(new TransferResult.Unknown());
    }
  }

  long ticksSinceElected() {
    return chosenTerm == core.term() ? 0 : ticksLed;
  }

  /** Ends the pending requests as unknown. */
  void close() {
    ended(new ChangeResult.Unknown());
    ended(new TransferResult.Unknown());
  }
}
