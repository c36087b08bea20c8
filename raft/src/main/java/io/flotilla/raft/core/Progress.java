package io.flotilla.raft.core;

import io.flotilla.raft.GroupProbe;
import io.flotilla.raft.GroupProbe.PeerState;
import io.flotilla.raft.LogPosition;

/** A leader's replication state for one peer (figure 2: matchIndex, nextIndex). */
final class Progress {
  /** No fetch is under way. */
  static final long NOT_FETCHING = 0;

  /** After this many heartbeats a fetch counts as lost and is retried. */
  private static final int FETCH_BEATS_MAX = 10;

  private final int peer;
  private final Inflights inflights;
  private PeerState state = PeerState.PROBE;
  private long match;
  private long next;

  /**
   * Until the peer has accepted anything in this term: the most that its refusals leave possible.
   */
  private long assumed;

  /** In PROBE: the single probe is in flight. */
  private boolean paused;

  /** The peer needs a snapshot. Unlike the state SNAPSHOT, this outlasts a failed transfer. */
  private boolean isBehindLog;

  /** Cached position of the entry before {@code next}; valid only if its index still fits. */
  private LogPosition previous = LogPosition.ZERO;

  private long fetchingFrom = NOT_FETCHING;
  private int fetchBeats;
  private long contactNanos;
  private long readRound;
  private long announcedCommit;

  private long matchAtHeartbeat = -1;

  /** Messages were in flight for a whole heartbeat interval without an acknowledgement. */
  private boolean overdue;

  /** The last quiescence attempt that this peer accepted. */
  private long acceptedOffer;

  private final RemovedPeer removal = new RemovedPeer();

  Progress(int peer, long next, long nowNanos, CoreConfig config) {
    this.peer = peer;
    this.next = next;
    this.assumed = next - 1;
    this.contactNanos = nowNanos;
    this.inflights = new Inflights(config.maxInflightMessages(), config.maxInflightBytes());
  }

  int peer() {
    return peer;
  }

  PeerState state() {
    return state;
  }

  boolean isBehindLog() {
    return isBehindLog;
  }

  long match() {
    return match;
  }

  /** How far the peer's log reaches, for its lag. In a new term, {@link #match} is 0 at first. */
  long held() {
    return Math.max(match, assumed);
  }

  long next() {
    return next;
  }

  LogPosition previous() {
    return previous;
  }

  long contactNanos() {
    return contactNanos;
  }

  long readRound() {
    return readRound;
  }

  long fetchingFrom() {
    return fetchingFrom;
  }

  GroupProbe.Peer probe() {
    return new GroupProbe.Peer(peer, state, match, next, inflights.count(), inflights.bytes());
  }

  /** The state of this peer's removal, if it is no longer a member. */
  RemovedPeer removal() {
    return removal;
  }

  /** Whether the peer has acknowledged everything up to {@code lastIndex} and is still a member. */
  boolean hasAll(long lastIndex) {
    return match == lastIndex && state == PeerState.REPLICATE && !removal.hasBegun();
  }

  void offerAccepted(long attempt) {
    acceptedOffer = Math.max(acceptedOffer, attempt);
  }

  long acceptedOffer() {
    return acceptedOffer;
  }

  /** The peer has answered something in this term. */
  void contacted(long nowNanos) {
    contactNanos = nowNanos;
  }

  /** The peer was in this term when a heartbeat of {@code round} reached it. */
  void acknowledgedRound(long round) {
    readRound = Math.max(readRound, round);
  }

  /** Returns true once for each commit index, unless the peer still needs a probe or a snapshot. */
  boolean announces(long commit) {
    if (state != PeerState.REPLICATE || commit <= announcedCommit) {
      return false;
    }
    announcedCommit = commit;
    return true;
  }

  /** Whether another AppendEntries may go out now. */
  boolean maySend() {
    if (fetchingFrom != NOT_FETCHING) {
      return false;
    }
    return switch (state) {
      case PROBE -> !paused;
      case REPLICATE -> !inflights.full();
      case SNAPSHOT -> false;
    };
  }

  /** Whether entries up to {@code lastIndex}, or a probe, should be sent. */
  boolean wants(long lastIndex) {
    return maySend() && (next <= lastIndex || state == PeerState.PROBE);
  }

  /** An AppendEntries whose last entry is {@code last} is on its way. */
  void sent(LogPosition last, long bytes) {
    if (state == PeerState.PROBE) {
      paused = true;
    } else {
      next = last.index() + 1;
      previous = last;
      inflights.add(last.index(), bytes);
    }
  }

  /** Caches the position before {@code next}, as learnt by a fetch. */
  void previousIs(LogPosition position) {
    previous = position;
  }

  void fetching(long fromIndex) {
    fetchingFrom = fromIndex;
    fetchBeats = 0;
  }

  void fetched() {
    fetchingFrom = NOT_FETCHING;
  }

  /**
   * The logs match up to {@code index} and it is durable there. Old and doubled acknowledgements
   * move nothing back.
   *
   * @param firstSendable lowest {@code next} that can be served without a snapshot
   * @return whether {@code match} has grown
   */
  boolean accepted(long index, long firstSendable) {
    boolean grown = index > match;
    match = Math.max(match, index);
    inflights.settleThrough(match);
    switch (state) {
      case PROBE -> replicateFrom(match + 1);
      case REPLICATE -> next = Math.max(next, match + 1);
      case SNAPSHOT -> {
        // Old acknowledgements are common; one counts only if it makes the snapshot unnecessary.
        if (match + 1 >= firstSendable) {
          replicateFrom(match + 1);
        }
      }
    }
    return grown;
  }

  /**
   * The peer lacks the entry at {@code previousIndex}.
   *
   * @param retryAt where the logs may still match; always at or below {@code previousIndex}
   */
  void refused(long previousIndex, long retryAt) {
    // Stale if at or below match, or if in PROBE it does not answer the current probe.
    boolean stale =
        previousIndex <= match || (state == PeerState.PROBE && previousIndex != next - 1);
    if (!stale && state != PeerState.SNAPSHOT) {
      probeFrom(Math.max(match + 1, Math.min(retryAt, previousIndex)));
      assumed = Math.min(assumed, next - 1);
    }
  }

  /**
   * Called for each periodic heartbeat: messages unacknowledged since the last one may be lost. A
   * fetch gets more time but also expires, because a lost fetch would stall the peer for the rest
   * of the term.
   */
  void heartbeatDue() {
    if (fetchingFrom != NOT_FETCHING && ++fetchBeats > FETCH_BEATS_MAX) {
      fetched();
    }
    overdue =
        switch (state) {
          case PROBE -> paused;
          case REPLICATE -> match < next - 1 && match == matchAtHeartbeat;
          case SNAPSHOT -> false;
        };
    matchAtHeartbeat = match;
  }

  /**
   * A heartbeat reply shows that the peer is reachable, so an overdue probe may be resent.
   *
   * @return whether to check that the peer has received everything sent to it
   */
  boolean heartbeatAnswered() {
    boolean wasOverdue = overdue;
    overdue = false;
    if (wasOverdue && state == PeerState.PROBE) {
      paused = false;
    }
    return wasOverdue && state == PeerState.REPLICATE;
  }

  void needsSnapshot() {
    state = PeerState.SNAPSHOT;
    isBehindLog = true;
    paused = false;
    inflights.clear();
  }

  /** A snapshot up to {@code index} is durable and in force there. */
  void snapshotInstalled(long index) {
    match = Math.max(match, index);
    if (state == PeerState.SNAPSHOT) {
      replicateFrom(match + 1);
    }
  }

  /** The snapshot failed; it is retried when the peer next responds. */
  void snapshotFailed() {
    if (state == PeerState.SNAPSHOT) {
      probeFrom(match + 1);
      paused = true;
    }
  }

  private void probeFrom(long index) {
    state = PeerState.PROBE;
    next = index;
    paused = false;
    inflights.clear();
  }

  private void replicateFrom(long index) {
    state = PeerState.REPLICATE;
    isBehindLog = false;
    assumed = 0;
    next = index;
    paused = false;
    inflights.clear();
  }
}
