package io.flotilla.raft.core;

import io.flotilla.raft.ChangeResult;
import io.flotilla.raft.GroupProbe.PeerState;
import io.flotilla.raft.Membership;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.raft.TransferResult;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Runs a leader's membership change and leadership transfer, and steps down after the leader's own
 * removal. A transfer interrupts a change only while new voters catch up.
 */
final class LeaderChanges {
  private final Replica replica;
  private final ProgressTracker peers;
  private final Reconfiguration reconfiguration;
  private final LeadershipTransfer transfer;

  LeaderChanges(Replica replica, ProgressTracker peers) {
    this.replica = replica;
    this.peers = peers;
    this.reconfiguration = new Reconfiguration(replica, peers);
    this.transfer = new LeadershipTransfer(replica, peers);
  }

  /** Starts a membership change; returns the result if it ends at once. */
  Optional<ChangeResult> changeMembers(Membership target) {
    // An unreported earlier result would be mistaken for the result of this request.
    return transfer.isUnderWay() || replica.out().hasEnd()
        ? Optional.of(new ChangeResult.Busy("another change, or a transfer, is under way"))
        : reconfiguration.begin(target);
  }

  /** Starts a leadership transfer; returns the result if it ends at once. */
  Optional<TransferResult> transferTo(int node) {
    boolean isChanging = reconfiguration.isUnderWay() && !reconfiguration.awaitsNewcomers();
    if (isChanging || replica.out().hasEnd()) {
      return Optional.of(new TransferResult.Busy("another transfer, or a change, is under way"));
    }
    Optional<TransferResult> end = transfer.begin(node);
    transfer.advance();
    return end;
  }

  /** The target of the running transfer; 0 if there is none. */
  int target() {
    return transfer.target();
  }

  /** The nodes of live voters in the REPLICATE state. */
  List<Integer> candidates() {
    long sinceNanos = replica.nowNanos() - replica.config().electionMinNanos();
    return peers.all().stream()
        .filter(peer -> replica.membership().isVoter(peer.peer()))
        .filter(peer -> peer.state() == PeerState.REPLICATE)
        .filter(peer -> peer.contactNanos() - sinceNanos > 0)
        .map(peer -> ReplicaNumber.node(peer.peer()))
        .toList();
  }

  /** See {@link LeadershipTransfer#settledAt}. */
  long settledAt() {
    return transfer.settledAt();
  }

  /** Checks the deadlines of the transfer and of removed peers. */
  void tick() {
    transfer.expires();
    peers.dismiss();
  }

  /** A peer has answered a heartbeat. */
  void heardFrom(int node) {
    transfer.heardFrom(node);
    transfer.advance();
  }

  /**
   * Takes the next step if one is due. Nothing is appended during a leadership transfer.
   *
   * @return whether the log has grown
   */
  boolean advance() {
    transfer.advance();
    return !transfer.isUnderWay() && reconfiguration.advance();
  }

  /** Whether no change or transfer is running, and this leader is a voter. */
  boolean isSettled() {
    return !transfer.isUnderWay()
        && !reconfiguration.isUnderWay()
        && replica.membership().isVoter(replica.self());
  }

  /** Whether this leader's removal from the voters is committed. */
  boolean isRemoved() {
    return !replica.membership().isVoter(replica.self()) && reconfiguration.isSettled();
  }

  /**
   * Steps down with the least disruption: all peers have been sent the commit index, and a voter
   * that was sent the whole log is asked to campaign at once (thesis 4.2.2).
   */
  void resign() {
    long last = replica.log().lastIndex();
    peers.all().stream()
        .filter(peer -> replica.membership().isVoter(peer.peer()))
        .filter(peer ->
            peer.match() == last || (peer.state() == PeerState.REPLICATE && peer.next() > last))
        .max(Comparator.comparingLong(Progress::match))
        .ifPresent(peer -> LeadershipTransfer.tell(replica, peer.peer()));
    replica.follow(0);
  }
}
