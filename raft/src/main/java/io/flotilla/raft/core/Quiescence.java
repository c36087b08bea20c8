package io.flotilla.raft.core;

/**
 * How a leader puts its group to sleep when there is nothing to do. It offers so in place of
 * heartbeats; each follower that stands at the end of its log falls asleep and says so; when all
 * have, the leader sleeps too. So whoever sleeps in the end knows that nobody is left out.
 *
 * <p>From then on no time passes for the group, and nothing is sent. That its leader is still there
 * is the host's to watch, for all groups of a node together.
 */
final class Quiescence {
  /** Heartbeats without anything else to say before the first offer. */
  private static final int QUIET_BEATS = 5;

  private final Replica replica;
  private final PeerSet peers;
  private final ReadQueue reads;
  private final LeaderChanges changes;
  private int quietBeats;

  /** An answer to an offer made before something happened must not count after it. */
  private long attempt = 1;

  private boolean isAsleep;
  private boolean hasOffered;

  Quiescence(Replica replica, PeerSet peers, ReadQueue reads, LeaderChanges changes) {
    this.replica = replica;
    this.peers = peers;
    this.reads = reads;
    this.changes = changes;
  }

  boolean isAsleep() {
    return isAsleep;
  }

  /** Whether somebody may sleep, or have slept and not heard that the group is awake. */
  boolean mayHaveQuiescent() {
    return hasOffered;
  }

  /** Whether the group is being asked to sleep, or sleeps. */
  boolean isOffered() {
    return quietBeats > QUIET_BEATS;
  }

  long attempt() {
    return attempt;
  }

  /** There is something to do; whoever sleeps will notice when it is sent to them. */
  void disturb() {
    isAsleep = false;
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

  /** {@code peer} sleeps since the offer of {@code answered}. */
  void agreed(Progress peer, long answered) {
    peer.fellAsleep(answered);
    settle();
  }

  private void settle() {
    // SAFETY all-sleep-or-none: who is left awake would depose a leader that sleeps
    boolean allSleep = peers.all().stream().allMatch(this::sleeps);
    if (allSleep && isOffered() && isIdle()) {
      isAsleep = true;
      replica.clockStands();
    }
  }

  private boolean sleeps(Progress peer) {
    return peer.asleepSince() == attempt;
  }

  /** Whether everybody has everything, and nobody waits, comes or goes. */
  private boolean isIdle() {
    RaftLog log = replica.log();
    return replica.maySleep()
        && log.commitIndex() == log.lastIndex()
        && log.persisted().equals(log.last())
        && reads.isEmpty()
        && changes.isSettled()
        && peers.all().stream().allMatch(peer -> peer.hasAll(log.lastIndex()));
  }
}
