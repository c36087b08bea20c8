package io.flotilla.raft.core;

import io.flotilla.raft.core.log.RaftLog;

/**
 * Makes an idle group quiescent. The leader sends offers instead of heartbeats. Each follower with
 * the whole log goes quiescent and confirms. The leader goes quiescent last, so no follower is left
 * active.
 *
 * <p>Then the group's timers stop and it sends nothing. The host watches the leader's node, once
 * for all groups.
 */
final class Quiescence {
  /** Idle heartbeats before the first offer. */
  private static final int QUIET_BEATS = 5;

  private final Replica replica;
  private final ProgressTracker peers;
  private final ReadQueue reads;
  private final LeaderChanges changes;
  private int quietBeats;

  /** Numbers the offers, so that replies from before the last activity are ignored. */
  private long attempt = 1;

  private boolean isQuiescent;
  private boolean hasOffered;

  Quiescence(Replica replica, ProgressTracker peers, ReadQueue reads, LeaderChanges changes) {
    this.replica = replica;
    this.peers = peers;
    this.reads = reads;
    this.changes = changes;
  }

  boolean isQuiescent() {
    return isQuiescent;
  }

  /** Whether a follower may be quiescent, perhaps because it missed the wake-up. */
  boolean mayHaveQuiescent() {
    return hasOffered;
  }

  /** Whether quiescence is offered or reached. */
  boolean isOffered() {
    return quietBeats > QUIET_BEATS;
  }

  long attempt() {
    return attempt;
  }

  /** Records activity. Quiescent followers wake on the next message. */
  void disturb() {
    isQuiescent = false;
    quietBeats = 0;
    attempt++;
  }

  /** A heartbeat is due. */
  void beat() {
    if (isIdle()) {
      quietBeats += isOffered() ? 0 : 1;
      hasOffered |= isOffered();
      settle();
    } else {
      disturb();
    }
  }

  /** {@code peer} has accepted the offer numbered {@code answered}. */
  void agreed(Progress peer, long answered) {
    peer.offerAccepted(answered);
    settle();
  }

  private void settle() {
    // SAFETY all-sleep-or-none: an active follower would depose a quiescent leader
    boolean allQuiescent = peers.all().stream().allMatch(this::hasAccepted);
    if (allQuiescent && isOffered() && isIdle()) {
      isQuiescent = true;
      replica.pauseClock();
    }
  }

  private boolean hasAccepted(Progress peer) {
    return peer.acceptedOffer() == attempt;
  }

  /** Whether all replicas have the whole log, and no read, change or transfer is pending. */
  private boolean isIdle() {
    RaftLog log = replica.log();
    return replica.mayQuiesce()
        && log.commitIndex() == log.lastIndex()
        && log.persisted().equals(log.last())
        && reads.isEmpty()
        && changes.isSettled()
        && peers.all().stream().allMatch(peer -> peer.hasAll(log.lastIndex()));
  }
}
