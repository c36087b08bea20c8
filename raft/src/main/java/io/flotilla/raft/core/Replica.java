package io.flotilla.raft.core;

import io.flotilla.base.check.Check;
import io.flotilla.raft.Membership;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.core.log.CoreStart;
import io.flotilla.raft.core.log.HardState;
import io.flotilla.raft.core.log.MembershipHistory;
import io.flotilla.raft.core.log.RaftLog;
import io.flotilla.raft.core.message.Message;
import io.flotilla.raft.core.message.Message.RequestVote;
import io.flotilla.raft.core.message.Message.VoteReply;
import io.flotilla.raft.core.message.Message.Wake;
import io.flotilla.raft.core.ready.ReadyBuilder;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * What every role of a replica shares: term, vote, log, membership, time, the outbox, and the
 * changes from one role to the next (figure 4).
 */
final class Replica {
  private final CoreConfig config;
  private final int self;
  private final ReplicaClock clock = new ReplicaClock();
  private final ElectionTimer timer;
  private final VoteSync voteSync;
  private final RaftLog log;
  private final LostLogGuard lostLog = new LostLogGuard();
  private final ReadyBuilder out = new ReadyBuilder();
  private long term;
  private int vote;
  private boolean mayQuiesce;
  private long readRounds;
  private boolean areReadRoundsLong;
  private Role role;

  Replica(CoreConfig config, int self, RandomGenerator random, CoreStart start) {
    Check.that(self >= 1, "node id %d", self);
    this.config = config;
    this.self = self;
    this.timer = new ElectionTimer(clock, config, random);
    this.voteSync = new VoteSync(clock, config);
    this.log = new RaftLog(start, config.tailBytes());
    HardState hardState = start.hardState();
    // Entries of a later term than the hard state are a torn write: nothing was promised in it.
    this.term = Math.max(hardState.term(), log.last().term());
    // SAFETY vote-survives-restart: one vote per term, even across restarts (5.2)
    this.vote = term == hardState.term() ? hardState.vote() : 0;
    this.role = new Follower(this, 0);
  }

  CoreConfig config() {
    return config;
  }

  int self() {
    return self;
  }

  RaftLog log() {
    return log;
  }

  /** See {@link LostLogGuard}. */
  LostLogGuard lostLog() {
    return lostLog;
  }

  ReadyBuilder out() {
    return out;
  }

  /** The membership in force: the last one in the log, committed or not (section 6). */
  Membership membership() {
    return log.memberships().inForce();
  }

  long term() {
    return term;
  }

  int vote() {
    return vote;
  }

  Role role() {
    return role;
  }

  ElectionTimer timer() {
    return timer;
  }

  VoteSync voteSync() {
    return voteSync;
  }

  long nowNanos() {
    return clock.nowNanos();
  }

  /** See {@link RaftCore#tick}. */
  void tick(long hostNanos) {
    if (clock.hasStarted()) {
      clock.advanceTo(hostNanos, role.isQuiescent());
    } else {
      clock.start(hostNanos);
      timer.start();
      if (mayCampaign() && membership().electorate().size() == 1) {
        timer.expire();
      }
    }
    if (!role.isQuiescent()) {
      role.tick();
    }
  }

  /** See {@link RaftCore#allowQuiescence}. */
  void allowQuiescence() {
    mayQuiesce = true;
  }

  boolean mayQuiesce() {
    return mayQuiesce;
  }

  /** Pauses the clock when this replica goes quiescent. */
  void pauseClock() {
    clock.pause();
  }

  /** See {@link RaftCore#expectLongReadRounds}. */
  void expectLongReadRounds(boolean areLong) {
    areReadRoundsLong = areLong;
  }

  boolean areReadRoundsLong() {
    return areReadRoundsLong;
  }

  /** A new read round number. Numbers may repeat after a restart, but only in another term. */
  long nextReadRound() {
    return ++readRounds;
  }

  /**
   * Only voters campaign (section 6), including one whose removal is not known to be committed. If
   * only its log has the removal, the others may need its vote but cannot get it, because its log
   * is the longest. Then only this replica can win, although it does not count its own vote.
   */
  boolean mayCampaign() {
    if (lostLog.isActive()) {
      return false;
    }
    MembershipHistory memberships = log.memberships();
    return memberships.inForce().isVoter(self)
        || (memberships.inForceSince() > log.commitIndex()
            && memberships.beforeNewest().isVoter(self));
  }

  /** Installs a snapshot, and ends a campaign if this replica is no longer a voter. */
  void snapshotInstalled(SnapshotHeader header) {
    log.snapshotInstalled(header);
    if (!(role instanceof Leader) && !(role instanceof Follower) && !mayCampaign()) {
      follow(0);
    }
  }

  /**
   * Enters a higher term. A follower's timer keeps running; only a leader's message or a granted
   * vote resets it. Otherwise a candidate with a stale log could keep the others from ever
   * campaigning.
   */
  void enterTerm(long later) {
    Check.that(later > term, "term %d after %d", later, term);
    if (!(role instanceof Follower)) {
      timer.reset();
    }
    term = later;
    // SAFETY vote-is-for-one-term: a new term begins without a vote
    vote = 0;
    voteSync.cancel();
    out.termChanged();
    wakeFollowers();
    role = new Follower(this, 0);
  }

  /** Back to a follower in the same term, with the vote of that term kept. */
  void follow(int leader) {
    if (role instanceof Leader) {
      out.leadershipLost();
      wakeFollowers();
    }
    timer.reset();
    role = new Follower(this, leader);
  }

  /** A leader that steps down must wake its quiescent followers. */
  private void wakeFollowers() {
    if (role instanceof Leader leader && leader.mayHaveQuiescent()) {
      askNow(new Wake(term));
    }
  }

  /**
   * Starts a pre-vote.
   *
   * @param undecided this replica's campaign in the current term, if it timed out
   */
  void preCampaign(Optional<Candidate> undecided) {
    timer.reset();
    PreCandidate candidate = new PreCandidate(this, undecided);
    role = candidate;
    candidate.ask();
  }

  /**
   * Campaigns in the next term. Vote requests are sent only after this replica's vote is on disk.
   */
  void campaign(boolean transfer) {
    Check.that(mayCampaign(), "node %d has no vote", self);
    timer.reset();
    term++;
    // SAFETY candidate-votes-for-itself: and for no other replica in that term (5.2)
    vote = self;
    voteSync.begin();
    out.termChanged();
    Candidate candidate = new Candidate(this);
    role = candidate;
    candidate.ask(transfer);
  }

  /**
   * Becomes the leader.
   *
   * @param voteDurable whether its own vote is known to be on disk; true if a peer has replied
   */
  void lead(boolean voteDurable) {
    voteSync.cancel();
    role = new Leader(this, voteDurable);
  }

  /**
   * Answers a vote request of the current term. Granting it makes this replica a follower; a
   * repeated request only gets the answer again.
   */
  void answerVote(int candidate, RequestVote request) {
    boolean granted = VoteRules.votes(this, candidate, request);
    if (granted && vote != candidate) {
      vote = candidate;
      voteSync.begin();
      follow(0);
    }
    // SAFETY vote-before-reply: a vote is on disk before it is sent
    out.sendAfterPersist(candidate, new VoteReply(term, granted));
  }

  /** Wakes the peers: this replica cannot campaign, and the rest of the group may be quiescent. */
  void callForLeader() {
    if (membership().all().contains(self)) {
      askNow(new Wake(term));
    }
    lostLog.knownPeers().forEach(other -> out.sendNow(other, new Wake(term)));
  }

  /** Sends to all other voters at once. */
  void askNow(Message message) {
    for (int voter : membership().electorate()) {
      if (voter != self) {
        out.sendNow(voter, message);
      }
    }
  }

  /** Sends to all other voters once this replica's vote is on disk. */
  void askAfterPersist(Message message) {
    for (int voter : membership().electorate()) {
      if (voter != self) {
        // SAFETY own-vote-before-asking: a candidate's vote for itself survives a crash
        out.sendAfterPersist(voter, message);
      }
    }
  }
}
