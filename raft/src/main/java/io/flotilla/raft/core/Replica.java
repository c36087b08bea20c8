package io.flotilla.raft.core;

import io.flotilla.base.check.Check;
import io.flotilla.raft.Membership;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.core.log.HardState;
import io.flotilla.raft.core.message.Message;
import io.flotilla.raft.core.message.Message.RequestVote;
import io.flotilla.raft.core.message.Message.VoteReply;
import io.flotilla.raft.core.message.Message.Wake;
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
  private boolean maySleep;
  private long readRounds;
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
    // SAFETY vote-survives-restart: a vote is given once a term, over all lives (5.2)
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
  void tick(long shownNanos) {
    if (clock.hasStarted()) {
      clock.show(shownNanos, role.isAsleep());
    } else {
      clock.start(shownNanos);
      timer.start();
      if (mayCampaign() && membership().electorate().size() == 1) {
        timer.expire();
      }
    }
    if (!role.isAsleep()) {
      role.tick();
    }
  }

  /** See {@link RaftCore#allowSleep}. */
  void allowSleep() {
    maySleep = true;
  }

  boolean maySleep() {
    return maySleep;
  }

  /** This replica falls asleep. */
  void clockStands() {
    clock.stand();
  }

  /** A number no read round of this core has had; other lives of this replica lead other terms. */
  long nextReadRound() {
    return ++readRounds;
  }

  /**
   * A replica without a vote of its own never asks for others' (section 6). One whose removal is
   * not known committed still does: if the removal is in no other log, the others may need its vote
   * and cannot have it, because its log is the longest; then only it can win, though it does not
   * count itself.
   */
  boolean mayCampaign() {
    if (lostLog.lasts()) {
      return false;
    }
    MembershipHistory memberships = log.memberships();
    return memberships.inForce().isVoter(self)
        || (memberships.inForceSince() > log.commitIndex()
            && memberships.beforeNewest().isVoter(self));
  }

  /** A snapshot is in force; whoever campaigned without a vote in its membership stops. */
  void snapshotInstalled(SnapshotHeader header) {
    log.snapshotInstalled(header);
    if (!(role instanceof Leader) && !(role instanceof Follower) && !mayCampaign()) {
      follow(0);
    }
  }

  /**
   * A message has shown a later term. Whoever waits as a follower goes on waiting: only a leader
   * heard or a vote given starts the timer again, or a candidate with a hopeless log could keep the
   * others from ever campaigning.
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

  /** Who leads no longer must not leave anybody asleep in its care. */
  private void wakeFollowers() {
    if (role instanceof Leader leader && leader.mayHaveQuiescent()) {
      askNow(new Wake(term));
    }
  }

  /**
   * Asks around before a real campaign.
   *
   * @param undecided this replica's campaign in the present term, if it timed out
   */
  void preCampaign(Optional<Candidate> undecided) {
    timer.reset();
    PreCandidate candidate = new PreCandidate(this, undecided);
    role = candidate;
    candidate.ask();
  }

  /** Campaigns in the next term. The own vote is on disk before anybody else is asked. */
  void campaign(boolean transfer) {
    Check.that(mayCampaign(), "node %d has no vote", self);
    timer.reset();
    term++;
    // SAFETY candidate-votes-for-itself: and for nobody else in that term (5.2)
    vote = self;
    voteSync.begin();
    out.termChanged();
    Candidate candidate = new Candidate(this, transfer);
    role = candidate;
    candidate.ask();
  }

  /**
   * Won.
   *
   * @param voteDurable whether the own vote is known to be on disk; it is if others have answered
   */
  void lead(boolean voteDurable) {
    voteSync.cancel();
    role = new Leader(this, voteDurable);
  }

  /** Answers a request for a vote in the current term; a vote given makes a follower. */
  void answerVote(int candidate, RequestVote request) {
    boolean granted = VoteRules.votes(this, candidate, request);
    if (granted) {
      vote = candidate;
      voteSync.begin();
      follow(0);
    }
    // SAFETY vote-before-reply: a vote that was heard of is on disk
    out.sendAfterPersist(candidate, new VoteReply(term, granted));
  }

  /** Calls for a leader: a group may sleep without this replica, which may not campaign. */
  void callForLeader() {
    if (membership().all().contains(self)) {
      askNow(new Wake(term));
    }
    lostLog.acquaintances().forEach(other -> out.sendNow(other, new Wake(term)));
  }

  /** Messages to every other voter that promise nothing. */
  void askNow(Message message) {
    for (int voter : membership().electorate()) {
      if (voter != self) {
        out.sendNow(voter, message);
      }
    }
  }

  /** Messages to every other voter that rely on the own vote being on disk. */
  void askAfterPersist(Message message) {
    for (int voter : membership().electorate()) {
      if (voter != self) {
        // SAFETY own-vote-before-asking: a candidate that crashes has voted all the same
        out.sendAfterPersist(voter, message);
      }
    }
  }
}
