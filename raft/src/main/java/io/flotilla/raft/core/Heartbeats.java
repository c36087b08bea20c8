package io.flotilla.raft.core;

import io.flotilla.raft.core.message.Message.Heartbeat;
import io.flotilla.raft.core.message.Message.Quiesce;

/**
 * Sends a leader's heartbeats (5.2), periodically and on demand. They carry the commit index and
 * the read round. An idle leader sends offers to go quiescent instead.
 */
final class Heartbeats {
  private final Replica replica;
  private final ProgressTracker peers;
  private final Quiescence quiescence;
  private long dueNanos;
  private boolean isWanted;

  Heartbeats(Replica replica, ProgressTracker peers, Quiescence quiescence) {
    this.replica = replica;
    this.peers = peers;
    this.quiescence = quiescence;
    this.dueNanos = replica.nowNanos() + replica.config().heartbeatNanos();
  }

  /** Schedules a heartbeat if one is due. */
  void tick() {
    long now = replica.nowNanos();
    if (now - dueNanos >= 0) {
      dueNanos = now + replica.config().heartbeatNanos();
      isWanted = true;
      peers.all().forEach(Progress::heartbeatDue);
      quiescence.beat();
    }
  }

  /** Schedules a heartbeat for this turn, due or not. */
  void hurry() {
    isWanted = true;
  }

  boolean isWanted() {
    return isWanted;
  }

  /** Sends the scheduled heartbeat, if any, to all peers. */
  void emit(long readRound) {
    if (isWanted) {
      isWanted = false;
      // Asking only a quorum is slower, even for a lone read, and a stalled follower delays it.
      peers.all().forEach(peer -> send(peer, readRound));
    }
  }

  private void send(Progress peer, long readRound) {
    // SAFETY heartbeat-commits-what-matched: a follower commits only what it is known to have
    long commit = Math.min(peer.match(), replica.log().commitIndex());
    peer.removal().told(commit);
    replica
        .out()
        .sendNow(
            peer.peer(),
            quiescence.isOffered()
                ? new Quiesce(replica.term(), commit, quiescence.attempt())
                : new Heartbeat(replica.term(), commit, readRound));
  }
}
