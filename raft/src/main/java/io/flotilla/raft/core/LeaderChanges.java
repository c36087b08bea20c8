package io.flotilla.raft.core;

import io.flotilla.raft.ChangeResult;
import io.flotilla.raft.GroupProbe.PeerState;
import io.flotilla.raft.Membership;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.raft.TransferResult;
import java.util.List;
import java.util.Optional;

/**
 * What a leader does about who comes after it: a change of the members or a transfer of leadership,
 * never both at once, and stepping down when the group has decided to do without it.
 */
final class LeaderChanges {
  private final Replica replica;
  private final PeerSet peers;
  private final Reconfiguration reconfiguration;
  private final LeadershipTransfer transfer;

  LeaderChanges(Replica replica, PeerSet peers) {
    this.replica = replica;
    this.peers = peers;
    this.reconfiguration = new Reconfiguration(replica, peers);
    this.transfer = new LeadershipTransfer(replica, peers);
  }

  /** Begins a change of the membership; how it ended if it has ended already. */
  Optional<ChangeResult> changeMembers(Membership target) {
    // Whoever asks before the last end is told would take that for the end of this one.
    return transfer.isUnderWay() || replica.out().hasEnd()
        ? Optional.of(new ChangeResult.Busy("another change, or a transfer, is under way"))
        : reconfiguration.begin(target);
  }

  /** Begins a transfer of leadership; how it ended if it has ended already. */
  Optional<TransferResult> transferTo(int node) {
    if (reconfiguration.isUnderWay() || replica.out().hasEnd()) {
      return Optional.of(new TransferResult.Busy("another transfer, or a change, is under way"));
    }
    Optional<TransferResult> end = transfer.begin(node);
    transfer.advance();
    return end;
  }

  /** The node leadership is being handed to; 0 if it is not. */
  int target() {
    return transfer.target();
  }

  /** The nodes of voters that live and are sent the log as it grows. */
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

  /** Time has passed. */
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
   * Takes the next step if one is due; while leadership is handed over, the log's end stands still.
   *
   * @return whether the log has grown
   */
  boolean advance() {
    transfer.advance();
    return !transfer.isUnderWay() && reconfiguration.advance();
  }

  /** Whether nobody comes, goes or takes over, and this leader has its place. */
  boolean isSettled() {
    return !transfer.isUnderWay()
        && !reconfiguration.isUnderWay()
        && replica.membership().isVoter(replica.self());
  }

  /** Whether the group has agreed to do without this leader. */
  boolean hasNoPlace() {
    return !replica.membership().isVoter(replica.self()) && reconfiguration.isSettled();
  }

  /**
   * Steps down in the order that costs the group least: everybody has been sent the commit index
   * before, and a voter with the whole log is asked to campaign at once (thesis 4.2.2).
   */
  void resign() {
    long last = replica.log().lastIndex();
    for (Progress peer : peers.all()) {
      if (replica.membership().isVoter(peer.peer()) && peer.match() == last) {
        LeadershipTransfer.tell(replica, peer.peer());
        break;
      }
    }
    replica.follow(0);
  }
}
