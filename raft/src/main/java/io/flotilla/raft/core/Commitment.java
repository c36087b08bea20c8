package io.flotilla.raft.core;

import com.google.protobuf.ByteString;
import io.flotilla.raft.Entry;
import io.flotilla.raft.core.log.RaftLog;

/**
 * Advances a leader's commit index (5.3, 5.4.2). An entry of the current term that is durable on a
 * quorum is committed, with all entries before it. So each term starts with a no-op (8).
 */
final class Commitment {
  private final Replica replica;
  private final RaftLog log;
  private final ProgressTracker peers;
  private final long startIndex;
  private final boolean isVoteDurable;

  /** Begins the term; see {@link Replica#lead}. */
  Commitment(Replica replica, ProgressTracker peers, boolean isVoteDurable) {
    this.replica = replica;
    this.log = replica.log();
    this.peers = peers;
    this.isVoteDurable = isVoteDurable;
    this.startIndex = log.lastIndex() + 1;
    peers.follow(startIndex);
    log.append(new Entry(replica.term(), startIndex, Entry.Kind.NO_OP, ByteString.EMPTY));
  }

  /** Index of the term's first entry. */
  long startIndex() {
    return startIndex;
  }

  /**
   * A lone voter elects itself before its vote is on disk. Its first entry is written together with
   * the vote; until that is durable, a crash could make it forget the term and lead it twice.
   */
  boolean maySend() {
    // SAFETY lone-vote-on-disk-first: a lone voter sends nothing before its vote is durable
    return isVoteDurable || log.persisted().index() >= startIndex;
  }

  /** Whether the term's no-op is committed, so that the commit index is up to date. */
  boolean hasBegun() {
    // SAFETY no-read-before-no-op: until then the commit index may be stale (section 8)
    return log.commitIndex() >= startIndex;
  }

  /**
   * Commits what a quorum has durably, if it is of this term: an older entry on a majority can
   * still be overwritten (5.4.2, figure 8).
   */
  void advance() {
    long index = peers.reached(Progress::match, log.persisted().index());
    // SAFETY own-term-commits: older entries are never committed by counting (5.4.2)
    if (log.termAt(index) == replica.term()) {
      log.commitTo(index);
    }
  }
}
