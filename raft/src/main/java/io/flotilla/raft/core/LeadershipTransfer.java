package io.flotilla.raft.core;

import io.flotilla.raft.ReplicaNumber;
import io.flotilla.raft.TransferResult;
import io.flotilla.raft.core.message.Message.TimeoutNow;
import java.util.Optional;

/**
 * A leadership transfer (thesis 3.10): the leader refuses proposals, brings the target up to date
 * and tells it to campaign at once. If that takes longer than an election timeout, the leader
 * resumes normal work.
 */
final class LeadershipTransfer {
  private static final int NO_TARGET = 0;

  private final Replica replica;
  private final ProgressTracker peers;
  private int target = NO_TARGET;

  /**
   * The target of the last transfer that timed out, until it answers and has the log of that time.
   */
  private int late = NO_TARGET;

  private long deadlineNanos;
  private boolean isTold;
  private long settledAt;

  LeadershipTransfer(Replica replica, ProgressTracker peers) {
    this.replica = replica;
    this.peers = peers;
  }

  boolean isUnderWay() {
    return target != NO_TARGET;
  }

  int target() {
    return target;
  }

  /** Starts the transfer; returns the result if it ends at once. */
  Optional<TransferResult> begin(int node) {
    if (node == ReplicaNumber.node(replica.self())) {
      return Optional.of(new TransferResult.Done(node));
    }
    Optional<Integer> voter =
        replica.membership().voters().stream()
            .filter(each -> ReplicaNumber.node(each) == node)
            .findFirst();
    if (voter.isEmpty()) {
      return Optional.of(
          new TransferResult.Invalid("node " + node + " is not a voter of the group"));
    }
    if (isUnderWay()) {
      return Optional.of(
          new TransferResult.Busy("a transfer to " + ReplicaNumber.node(target) + " is under way"));
    }
    // Each attempt refuses proposals, so a caller that repeats it would keep all writers out.
    if (voter.get() == late) {
      return Optional.of(new TransferResult.TimedOut());
    }
    target = voter.get();
    deadlineNanos = replica.nowNanos() + replica.config().electionMaxNanos();
    isTold = false;
    // SAFETY no-lease-after-a-word: voters accept a target that campaigns late
    settledAt = replica.log().lastIndex() + 1;
    return Optional.empty();
  }

  /**
   * Index of the first entry after the last attempt, 0 if there was none. Until it is committed, a
   * delayed TimeoutNow can still get the target elected. Afterwards the target's log is too short
   * to win.
   */
  long settledAt() {
    return settledAt;
  }

  /**
   * Tells the target to campaign, once it has all of the log. That must be committed too, or the
   * last proposals would end with an unknown outcome.
   */
  void advance() {
    long last = replica.log().lastIndex();
    boolean isCommitted = replica.log().commitIndex() == last;
    if (isUnderWay() && !isTold && isCommitted && hasLogUpTo(target, last)) {
      isTold = true;
      tell(replica, target);
    }
  }

  /**
   * A heartbeat reply shows that the target still follows, so the TimeoutNow may have been lost.
   */
  void heardFrom(int node) {
    if (node == target) {
      isTold = false;
    }
    if (node == late && hasLogUpTo(late, settledAt - 1)) {
      late = NO_TARGET;
    }
  }

  /** Aborts the transfer if its deadline has passed; returns whether it did. */
  boolean expires() {
    if (!isUnderWay() || replica.nowNanos() - deadlineNanos < 0) {
      return false;
    }
    late = target;
    target = NO_TARGET;
    replica.out().transferEnded(new TransferResult.TimedOut());
    return true;
  }

  /** The message carries the last log position, so that the target can detect a stale one. */
  static void tell(Replica replica, int node) {
    replica.out().sendNow(node, new TimeoutNow(replica.term(), replica.log().last()));
  }

  private boolean hasLogUpTo(int voter, long index) {
    return peers.find(voter).filter(peer -> peer.match() >= index).isPresent();
  }
}
