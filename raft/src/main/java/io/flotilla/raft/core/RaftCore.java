package io.flotilla.raft.core;

import com.google.protobuf.ByteString;
import io.flotilla.raft.ChangeResult;
import io.flotilla.raft.Entry;
import io.flotilla.raft.GroupProbe;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.Membership;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.TransferResult;
import io.flotilla.raft.core.log.CoreStart;
import io.flotilla.raft.core.log.HardState;
import io.flotilla.raft.core.log.RaftLog;
import io.flotilla.raft.core.message.Message;
import io.flotilla.raft.core.message.Message.RequestVote;
import io.flotilla.raft.core.message.Message.SnapshotReply;
import io.flotilla.raft.core.message.Message.VoteReply;
import io.flotilla.raft.core.ready.Ready;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.random.RandomGenerator;

/**
 * One replica of one group: takes messages, ticks, proposals and reports of what the host has done,
 * and says in a {@link Ready} what must happen next. Deterministic; does nothing by itself.
 *
 * <p>The host calls {@link #ready} after any number of other calls and carries its value out in the
 * order given there. It may take the next value before the writes of the last one are durable, as
 * long as writes become durable in order. Memory is bounded by {@link CoreConfig}: uncommitted and
 * unapplied entries, a tail behind them, and what is in flight.
 *
 * <p>Owned by its group's loop; no method is safe to call from elsewhere.
 */
public final class RaftCore {
  private final Replica replica;
  private final RaftLog log;
  private final TermCheck termCheck;
  private final ReportedState reported;

  /** A replica as it was found on disk; it waits as a follower for its first tick. */
  public RaftCore(CoreConfig config, int self, RandomGenerator random, CoreStart start) {
    this.replica = new Replica(config, self, random, start);
    this.log = replica.log();
    this.termCheck = new TermCheck(replica);
    this.reported = new ReportedState(replica, start.hardState());
  }

  /**
   * Declares that entries acknowledged up to {@code position} may be lost. The replica neither
   * votes nor campaigns until it has recovered them. Call before any other method.
   *
   * @param others replicas that may know the leader; a quiescent group would never contact this
   *     replica
   */
  public void lost(LogPosition position, List<Integer> others) {
    replica.lostLog().begin(position, others);
  }

  /** Its number in the group. */
  public int self() {
    return replica.self();
  }

  /** The position up to which entries may still be missing. */
  public Optional<LogPosition> lost() {
    return replica.lostLog().lost();
  }

  /**
   * Allows this replica to go quiescent. The caller must then watch the leader's node and report
   * when {@linkplain #leaderSilent it is silent}. Call before any other method.
   */
  public void allowQuiescence() {
    replica.allowQuiescence();
  }

  /**
   * Of two replicas that time out together, only one will campaign. Without this call, they split
   * the vote as in the paper (5.2). Called before anything else.
   */
  public void breakTies() {
    termCheck.breakTies();
  }

  /**
   * The host may still have entries that a checkpoint covers. A leader then asks for them before it
   * sends a snapshot. Called before anything else.
   */
  public void fetchCompacted() {
    replica.log().allowFetchingCompacted();
  }

  /**
   * The host will call {@link #sentAfterPersist}. Elections then wait for slow disks instead of
   * timing out. Called before anything else.
   */
  public void expectVoteReports() {
    replica.voteSync().expectReports();
  }

  /**
   * The host has sent {@code message}, one of {@link Ready#sendAfterPersist} in the present term.
   */
  public void sentAfterPersist(Message message) {
    if (message instanceof RequestVote || (message instanceof VoteReply reply && reply.granted())) {
      replica.voteSync().sent();
    }
  }

  /**
   * Whether this replica is quiescent. The host then need not call {@link #tick} until another
   * event wakes it. Call after {@link #ready}.
   */
  public boolean isQuiescent() {
    return replica.role().isQuiescent();
  }

  /** Ends quiescence; a follower also checks that its leader is alive. */
  public void wake() {
    replica.role().wake(replica.self());
  }

  /**
   * Tells a quiescent follower that its leader's node has been silent for the shortest election
   * timeout. The follower still tries to wake the leader, but with a shortened timeout.
   */
  public void leaderSilent() {
    if (replica.role() instanceof Follower follower) {
      follower.leaderSilent();
    }
  }

  /** The connection to {@code node} has broken, or none can be made. */
  public void unreachable(int node) {
    if (replica.role() instanceof Follower follower && leaderNode() == node) {
      follower.leaderUnreachable();
    }
  }

  /** Time is now {@code nowNanos} on a clock that never goes back and may start anywhere. */
  public void tick(long nowNanos) {
    replica.tick(nowNanos);
    log.tick();
  }

  /** Handles a message from replica {@code from}; invalid messages are dropped. */
  public void step(int from, Message message) {
    termCheck.step(from, message);
  }

  /** Proposes a command; it leaves with the next {@link #ready}. */
  public ProposeOutcome propose(ByteString command) {
    return replica.role() instanceof Leader leader
        ? leader.propose(command)
        : new ProposeOutcome.NotLeader(leaderNode());
  }

  /**
   * Starts a membership change to {@code target} (section 6); one change at a time.
   *
   * @return the result if it ends at once; otherwise a {@link Ready} reports it, unless leadership
   *     is lost first
   */
  public Optional<ChangeResult> changeMembers(Membership target) {
    return replica.role() instanceof Leader leader
        ? leader.changeMembers(target)
        : Optional.of(new ChangeResult.NotLeader(leaderNode()));
  }

  /**
   * Starts a leadership transfer to {@code node} (thesis 3.10); proposals are refused meanwhile.
   *
   * @return the result if it ends at once; otherwise a {@link Ready} reports a timeout or, on
   *     success, the loss of leadership
   */
  public Optional<TransferResult> transferTo(int node) {
    return replica.role() instanceof Leader leader
        ? leader.transferTo(node)
        : Optional.of(new TransferResult.NotLeader(leaderNode()));
  }

  /** Ends this replica's leadership, if it leads. Any voter may win the next election. */
  public void stepDown() {
    if (replica.role() instanceof Leader) {
      replica.follow(0);
    }
  }

  /**
   * Requests a linearizable read. A {@code ReadGrant} follows, unless leadership is lost first. The
   * caller bounds the number of pending reads.
   *
   * @return false if this replica is not the leader
   */
  public boolean readIndex(long readId) {
    if (replica.role() instanceof Leader leader) {
      leader.readIndex(readId);
      return true;
    }
    return false;
  }

  /**
   * Sets whether a round of reads takes long. Each turn's reads then start their own round at once.
   * Otherwise they gather while two rounds are under way, which saves messages.
   */
  public void expectLongReadRounds(boolean areLong) {
    replica.expectLongReadRounds(areLong);
  }

  /**
   * Requests a linearizable read in any role; a follower asks its leader for an index. A {@code
   * ReadGrant} follows, unless leader or term change first or a message is lost.
   *
   * @param readId must be unique across restarts, because an old response may still arrive
   * @return false if no leader is known
   */
  public boolean readAnywhere(long readId) {
    return readIndex(readId)
        || (replica.role() instanceof Follower follower && follower.forwardRead(readId));
  }

  /**
   * The index for a read whose caller finds out whether this replica still leads; 0 unless it leads
   * and has committed an entry of its term.
   */
  public long provisionalReadIndex() {
    return replica.role() instanceof Leader leader ? leader.provisionalReadIndex() : 0;
  }

  /**
   * The term whose leader this replica follows; 0 if there is none. A replica that has lost a part
   * of its log may also have lost a later term, so it does not say.
   */
  public long followedTerm() {
    boolean follows = replica.role() instanceof Follower follower && follower.leader() != 0;
    return follows && !replica.lostLog().isActive() ? replica.term() : 0;
  }

  /**
   * Nodes of voters that could take over from this leader without delay; none if it does not lead.
   */
  public List<Integer> successors() {
    return replica.role() instanceof Leader leader ? leader.successors() : List.of();
  }

  /** How far the logs of the other voters reach, by node; empty if this replica does not lead. */
  public SortedMap<Integer, Long> voterIndexes() {
    return replica.role() instanceof Leader leader
        ? leader.voterIndexes()
        : Collections.emptySortedMap();
  }

  /** Whether this replica leads, and sends no entries to {@code node} until it has a snapshot. */
  public boolean awaitsSnapshot(int node) {
    return replica.role() instanceof Leader leader && leader.awaitsSnapshot(node);
  }

  /**
   * The index that had to be committed before a lease can hold; 0 if it is not committed or this
   * replica is not the leader. It grows with each term led, membership change and leadership
   * transfer. A lease is valid only for the basis on which it was confirmed.
   */
  public long leaseBasis() {
    return replica.role() instanceof Leader leader ? leader.leaseBasis() : 0;
  }

  /** Whether {@link #ready} has anything to report, or a loss mark to lift. */
  public boolean hasReady() {
    return !replica.out().isEmpty()
        || log.hasToPersist()
        || log.hasToApply()
        || reported.isOutdated()
        || replica.lostLog().isRecovered(log)
        || (replica.role() instanceof Leader leader && leader.hasWork());
  }

  /** Drains all that must now happen. */
  public Ready ready() {
    replica.lostLog().liftIfRecovered(log);
    if (replica.role() instanceof Leader leader) {
      leader.emit();
    }
    boolean isStatusNew = reported.updateStatus();
    List<Entry> entries = log.takeToPersist();
    Optional<HardState> hardState = reported.updateHardState(!entries.isEmpty());
    List<Entry> committed = log.takeToApply(replica.config().maxCommittedBytes());
    return replica.out().drain(hardState, entries, committed, isStatusNew);
  }

  /** Everything up to {@code last} is durable; of no effect if the log has moved on since. */
  public void persisted(LogPosition last) {
    log.persisted(last);
    if (replica.role() instanceof Leader leader) {
      leader.persisted();
    }
  }

  /** The bytes of the entries that cannot leave memory yet. */
  public long unsettledBytes() {
    return log.unsettledBytes();
  }

  /** The bytes of the entries that are committed and not applied. */
  public long unappliedBytes() {
    return log.unappliedBytes();
  }

  /** The state machine has applied everything up to {@code position}. */
  public void applied(LogPosition position) {
    log.applied(position);
  }

  /** A durable checkpoint covers {@code position}: the log up to it need not be there any more. */
  public void compacted(LogPosition position) {
    log.compacted(position);
  }

  /** The last entry that the log need not have any more. */
  public long compactedIndex() {
    return log.compacted().index();
  }

  /** Answers a {@code FetchRequest}: entries from {@code fromIndex} on, none if they are gone. */
  public void fetched(int peer, long fromIndex, List<Entry> entries) {
    if (replica.role() instanceof Leader leader) {
      leader.fetched(peer, fromIndex, entries);
    }
  }

  /**
   * A received snapshot is durable and loaded into the state machine. Commit and applied index
   * never go back. If the log has the snapshot's last entry, later entries stay ({@link
   * GroupStatus#last} is then after the snapshot); otherwise the whole log is replaced.
   */
  public void snapshotInstalled(SnapshotHeader header) {
    // SAFETY snapshots-only-ahead: neither commit nor applied goes back
    if (header.position().index() > log.applied().index()) {
      replica.snapshotInstalled(header);
    }
  }

  /**
   * The log already covers a snapshot that {@code leader} sent. Entries may be applied before they
   * are durable here, so the reply waits for the disk: the leader treats it as an acknowledgement.
   */
  public void snapshotOvertaken(int leader, LogPosition snapshot) {
    replica.out().sendAfterPersist(leader, new SnapshotReply(replica.term(), snapshot, 0, true));
  }

  /** Sending a snapshot to {@code peer} failed; it is retried when the peer next responds. */
  public void snapshotFailed(int peer) {
    if (replica.role() instanceof Leader leader) {
      leader.snapshotFailed(peer);
    }
  }

  /**
   * Whether {@code peer} has everything up to {@code index} and is catching up from entries that
   * this leader has only on disk.
   */
  public boolean isFedFromDisk(int peer, long index) {
    return replica.role() instanceof Leader leader && leader.isFedFromDisk(peer, index);
  }

  /** The header for a checkpoint of the applied state. */
  public SnapshotHeader appliedHeader() {
    return new SnapshotHeader(log.applied(), log.memberships().asOf(log.applied().index()));
  }

  /** The current term; cheaper than {@link #status}. */
  public long term() {
    return replica.term();
  }

  /** Whether this replica leads; cheaper than {@link #status}. */
  public boolean isLeader() {
    return replica.role().kind() == GroupStatus.Role.LEADER;
  }

  /** Role, term, leader and positions now. */
  public GroupStatus status() {
    return new GroupStatus(
        replica.role().kind(),
        replica.term(),
        leaderNode(),
        log.commitIndex(),
        log.applied(),
        log.last(),
        replica.membership());
  }

  /** A copy of the internal state; not for the hot path. */
  public GroupProbe probe() {
    return new GroupProbe(
        replica.self(),
        status(),
        replica.vote(),
        log.persisted(),
        log.compacted(),
        log.base(),
        log.windowEntries(),
        replica.role() instanceof Leader leader ? leader.probePeers() : List.of());
  }

  /** Callers look for the leader's node, whichever of its replicas leads. */
  private int leaderNode() {
    return ReplicaNumber.node(replica.role().leader());
  }
}
