package io.flotilla.raft.host;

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

/**
 * Begins changes of who votes in one group and of who leads it, asked or not, and knows who waits
 * for their end: at most one each. Owned by the loop.
 */
final class ChangeRequests {
  /** Ticks of half a heartbeat to wait for news of who leads, once this replica does not. */
  private static final int TICKS_WITHOUT_LEADER = 100;

  private final RaftCore core;
  private final LeaderPlacement placement;
  private final Meter meter;
  private Optional<ChangeCallback> change = Optional.empty();
  private Optional<TransferCallback> transfer = Optional.empty();
  private long termOfTransfer;
  private int ticksWithoutLeader;

  ChangeRequests(RaftCore core, LeaderPlacement placement, Meter meter) {
    this.core = core;
    this.placement = placement;
    this.meter = meter;
  }

  /** See {@link RaftGroup#changeMembers}; whether it has not ended at once. */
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

  /** See {@link RaftGroup#transferLeader}; whether it has not ended at once. */
  boolean begin(int node, TransferCallback callback) {
    Optional<TransferResult> end = core.transferTo(node);
    if (end.isPresent()) {
      if (end.get() instanceof TransferResult.Done) {
        placement.stay(core.status().term());
      }
      callback.onResult(end.get());
      return false;
    }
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

  /**
   * Role, term or leader is another: a change begun here has lost its driver, a transfer is done.
   */
  void heard(GroupStatus status) {
    if (status.isLeader()) {
      if (status.term() != termOfTransfer) {
        ended(new TransferResult.TimedOut()); // The target campaigned in vain.
      }
    } else {
      ended(new ChangeResult.Unknown());
      if (status.leader() != 0) {
        ended(new TransferResult.Done(status.leader()));
      }
    }
  }

  /** Whether nobody waits for news that may never come. */
  boolean isIdle() {
    return transfer.isEmpty();
  }

  /** Time has passed; whether a transfer has begun by itself. */
  boolean tick() {
    boolean isLeader = core.status().isLeader();
    if (transfer.isPresent() && !isLeader && ++ticksWithoutLeader >= TICKS_WITHOUT_LEADER) {
      ended(new TransferResult.Unknown());
    }
    return placement.tick(core).filter(node -> begin(node, result -> {})).isPresent();
  }

  /** The replica is closed. */
  void close() {
    ended(new ChangeResult.Unknown());
    ended(new TransferResult.Unknown());
  }
}
