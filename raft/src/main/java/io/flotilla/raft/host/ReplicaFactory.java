package io.flotilla.raft.host;

import io.flotilla.raft.LogPosition;
import io.flotilla.raft.RaftConfig;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.raft.StateMachine;
import io.flotilla.raft.core.CoreConfig;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.loop.Ticker;
import io.flotilla.raft.loop.TurnQueue;
import io.flotilla.raft.replica.GroupRecovery;
import io.flotilla.raft.replica.GroupRunner;
import io.flotilla.raft.replica.Lease;
import io.flotilla.raft.replica.LogBudget;
import io.flotilla.raft.replica.ReplicaPorts;
import io.flotilla.raft.replica.StallGuard;
import io.flotilla.raft.snapshot.CopyLimit;
import io.flotilla.raft.snapshot.SnapshotLoops;
import io.flotilla.raft.transport.PeerLinks;
import io.flotilla.raft.wal.Wal;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Assembles a replica from its log, its machine and the parts that all replicas of a node share.
 */
final class ReplicaFactory {
  final CopyLimit copyLimit;
  private final int node;
  private final Seams seams;
  private final RaftConfig config;
  private final CoreConfig coreConfig;
  private final SnapshotLoops snapshotLoops;
  private final Shared shared;

  /** The parts of a node that all its replicas use. */
  record Shared(
      Wal wal,
      PeerLinks links,
      TurnQueue turns,
      Ticker ticks,
      LogBudget budget,
      Supplier<HostObserver> observer) {}

  ReplicaFactory(NodeConfig settings, Seams seams, Shared shared) {
    this.node = settings.node();
    this.seams = seams;
    this.config = settings.raft();
    this.coreConfig = CoreConfig.from(config);
    this.snapshotLoops = new SnapshotLoops(seams.loop(), seams.fileLoop());
    this.copyLimit = new CopyLimit(seams.loop());
    this.shared = shared;
  }

  /**
   * @param lost how far the replica may have acknowledged entries that it no longer has
   */
  <R> GroupRunner<R> replica(
      GroupSpec spec,
      StateMachine<R> machine,
      GroupRecovery recovery,
      Optional<LogPosition> lost,
      GroupListener listener) {
    return new GroupRunner<>(
        spec.id(),
        coreOf(spec, recovery, lost),
        machine,
        listener::onStatus,
        shared.turns::wake,
        config,
        portsOf(spec));
  }

  private RaftCore coreOf(GroupSpec spec, GroupRecovery recovery, Optional<LogPosition> lost) {
    int self = ReplicaNumber.of(node, spec.admission());
    RaftCore core = new RaftCore(coreConfig, self, seams.random(), recovery.start());
    core.fetchCompacted();
    // Nothing was acknowledged above the log's term, even if a damaged loss mark claims so.
    long term = recovery.start().hardState().term();
    lost.map(upTo -> new LogPosition(Math.min(upTo.term(), term), upTo.index()))
        .ifPresent(upTo -> core.lost(upTo, spec.others()));
    core.allowQuiescence();
    core.expectVoteReports();
    core.breakTies();
    core.tick(shared.ticks.now());
    return core;
  }

  private ReplicaPorts portsOf(GroupSpec spec) {
    PeerLinks links = shared.links;
    Supplier<HostObserver> observer = shared.observer;
    return new ReplicaPorts(
        links,
        snapshotLoops,
        copyLimit,
        seams.meter(),
        new Lease(config.leaseNanos(), seams.loop()::nanoTime),
        new StallGuard(
            config,
            config.heartbeatNanos() / 2,
            links::writeDelayMillisOf,
            state -> observer.get().stalled(spec.id(), state)),
        shared.budget,
        shared.wal,
        seams.random(),
        seams.loop(),
        target -> observer.get().transferStarted(spec.id(), target));
  }
}
