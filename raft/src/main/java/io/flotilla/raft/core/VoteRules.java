package io.flotilla.raft.core;

import io.flotilla.raft.LogPosition;
import io.flotilla.raft.core.message.Message.PreVote;
import io.flotilla.raft.core.message.Message.RequestVote;

/** Decides whether a vote is granted. Pure functions of a replica. */
final class VoteRules {
  private VoteRules() {}

  /**
   * Whether {@code replica} would vote for the sender in the proposed term. The logs are already
   * compared here, or a replica with a stale log could cause endless elections (thesis 9.6).
   */
  static boolean wouldVote(Replica replica, PreVote preVote) {
    // SAFETY pre-vote-looks-at-the-log: a stale candidate causes no election (thesis 9.6)
    return preVote.campaignTerm() > replica.term()
        && knowsMembers(replica)
        && !replica.lostLog().isActive()
        && !replica.role().sticksToLeader()
        && !replica.timer().bindsVoter()
        && upToDate(preVote.last(), replica.log().last());
  }

  /** Whether {@code replica} votes for {@code candidate} in its current term (5.2, 5.4.1). */
  static boolean votes(Replica replica, int candidate, RequestVote request) {
    if (replica.vote() == candidate) {
      // The first answer may have been lost.
      return true;
    }
    // SAFETY bound-voters-wait: leases rely on this; only a transfer waives it (thesis 6.4.1)
    if (replica.timer().bindsVoter() && !request.transfer()) {
      return false;
    }
    // SAFETY one-vote-a-term: a vote is given once a term (5.2)
    return replica.vote() == 0
        && knowsMembers(replica)
        && !replica.lostLog().isActive()
        && replica.role().leader() == 0
        && upToDate(request.last(), replica.log().last());
  }

  /**
   * Whether this replica knows its group's members. A new replica may replace one on the same node
   * that has already voted, so it does not vote until then. Its vote is not needed: learners catch
   * up before they count.
   */
  private static boolean knowsMembers(Replica replica) {
    return !replica.membership().voters().isEmpty();
  }

  /** Later term wins; same term, the longer log wins (5.4.1). */
  private static boolean upToDate(LogPosition candidate, LogPosition own) {
    // SAFETY vote-for-complete-logs: a leader has all that is committed (5.4.1)
    return candidate.compareTo(own) >= 0;
  }
}
