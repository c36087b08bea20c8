package io.flotilla.raft.replica;

import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.RaftConfig;
import io.flotilla.raft.RaftGroup.ReadCallback;
import io.flotilla.raft.ReadResult;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.raft.RoundTiming;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.ready.ReadGrant;
import io.flotilla.raft.transport.PeerLinks;
import java.util.List;
import java.util.Optional;

/**
 * The read requests of one replica: those that only a leader serves, and those that may be
 * forwarded to the leader. Owned by the loop.
 */
final class ReadRequests {
  private final RaftCore core;
  private final Applier<?> applier;
  private final Lease lease;
  private final PeerLinks links;
  private final RoundTimer timer;

  /** Timeout of a forwarded read, in ticks. */
  private final int ticksWithoutAnswer;

  private final ReadBatcher own;

  /** Its ids start at a random number, so that responses from before a restart match none. */
  private final ReadBatcher forwarded;

  /** The highest commit index that may have been sent to peers. */
  private long sentCommit;

  ReadRequests(RaftCore core, Applier<?> applier, RaftConfig config, ReplicaPorts ports) {
    this.core = core;
    this.applier = applier;
    this.lease = ports.lease();
    this.links = ports.links();
    this.timer = RoundTimer.ofReads(ports.loop()::nanoTime, ports.meter());
    this.ticksWithoutAnswer =
        (int)
            Math.min(
                Integer.MAX_VALUE, config.electionMaxNanos() / (config.heartbeatNanos() / 2) + 1);
    this.own = new ReadBatcher(config.maxWaitingReads(), 0);
    long lastId =
        ReadBatcher.FORWARDED_FIRST + ports.random().nextLong(ReadBatcher.FORWARDED_FIRST);
    this.forwarded = new ReadBatcher(config.maxWaitingReads(), lastId);
  }

  /** Queues a leader-only read; false if it was refused at once. */
  boolean askHere(GroupStatus status, ReadCallback read) {
    boolean isAccepted = ask(status.isLeader(), own, status, read);
    if (isAccepted) {
      timer.join();
    }
    return isAccepted;
  }

  Optional<? extends RoundTiming> nextRound() {
    return timer.next();
  }

  /** Queues a read on any replica that knows a leader; false if it was refused at once. */
  boolean askAnywhere(GroupStatus status, ReadCallback read) {
    return ask(status.leader() != 0, forwarded, status, read);
  }

  /** Answers a leader's read once {@code index} is applied; true if it has to wait for that. */
  boolean awaitApplied(long index, ReadCallback read) {
    LogPosition applied = applier.applied();
    // SAFETY provisional-reads-wait-for-apply: a follower may already have served that index
    if (applied.index() < index) {
      return queue(index, read);
    }
    read.onResult(new ReadResult.Ready(applied));
    return false;
  }

  private boolean queue(long index, ReadCallback read) {
    boolean isAccepted = own.await(index, read);
    if (!isAccepted) {
      read.onResult(new ReadResult.Busy());
    }
    return isAccepted;
  }

  private static boolean ask(
      boolean may, ReadBatcher reads, GroupStatus status, ReadCallback read) {
    if (may && reads.ask(read)) {
      return true;
    }
    read.onResult(may ? new ReadResult.Busy() : new ReadResult.NotLeader(status.leader()));
    return false;
  }

  /** Closes the turn's reads into one round of each kind. */
  void startRounds() {
    core.expectLongReadRounds(timer.areLong());
    if (own.hasAsked()) {
      startOwn();
    }
    if (forwarded.hasAsked() && !core.readAnywhere(forwarded.startRound())) {
      forwarded.lose(0);
    }
  }

  private void startOwn() {
    long round = own.startRound();
    timer.start(round);
    lease.asking(round, core.leaseBasis());
    if (!core.readIndex(round)) {
      own.lose(core.status().leader());
    }
  }

  /** Called while the frame with the answer is delivered, and so before its round is granted. */
  void heartbeatAnswered(int replica) {
    lease.answered(links.promiseNanosOf(ReplicaNumber.node(replica)));
  }

  void grant(List<ReadGrant> grants) {
    for (ReadGrant grant : grants) {
      if (grant.readId() >= ReadBatcher.FORWARDED_FIRST) {
        forwarded.grant(grant.readId(), grant.index());
      } else {
        timer.confirmed(grant.readId());
        own.grant(grant.readId(), grant.index());
        lease.granted(grant.readId());
      }
    }
  }

  /** Records that outgoing messages may carry the commit index {@code commit}. */
  void commitSent(long commit) {
    sentCommit = commit;
  }

  /** Whether the leader may answer a read alone. */
  boolean holdsLease() {
    // SAFETY lease-reads-lag-nobody: followers may already serve up to the sent commit index
    if (applier.applied().index() < sentCommit) {
      return false;
    }
    // A quiescent leader gets no confirmations.
    return !core.isQuiescent() && lease.holds(core.leaseBasis());
  }

  /** Returns true once when the lease is about to expire. */
  boolean mustRenewLease() {
    return lease.mustRenew();
  }

  /** Answers ready reads within the budget; true if some remain for the next turn. */
  boolean release(TurnBudget budget) {
    LogPosition applied = applier.applied();
    own.release(applied, budget);
    forwarded.release(applied, budget);
    return own.mayRelease(applied) || forwarded.mayRelease(applied);
  }

  /** Reads that are confirmed but not answered yet. */
  int backlog() {
    return own.backlog() + forwarded.backlog();
  }

  void tick() {
    forwarded.tick(ticksWithoutAnswer, core.status().leader());
  }

  /** Whether no read needs ticks to time out. */
  boolean isIdle() {
    return forwarded.isIdle();
  }

  /** Refuses the reads that a change of role, term or leader invalidates. */
  void statusChanged(GroupStatus status) {
    if (!status.isLeader()) {
      timer.abandon();
      own.lose(status.leader());
    }
    forwarded.lose(status.leader());
  }

  /** Refuses all pending reads. */
  void close() {
    own.lose(0);
    forwarded.lose(0);
  }
}
