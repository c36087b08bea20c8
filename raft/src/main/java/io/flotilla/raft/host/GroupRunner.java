package io.flotilla.raft.host;

import io.flotilla.base.Meter;
import io.flotilla.raft.Entry;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupProbe;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.RaftConfig;
import io.flotilla.raft.RaftGroup;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.raft.StateMachine;
import io.flotilla.raft.core.FetchRequest;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.Ready;
import io.flotilla.raft.core.log.HardState;
import io.flotilla.raft.core.message.Message;
import io.flotilla.raft.wal.RecoveredGroup;
import io.flotilla.raft.wal.WalRecord;
import java.util.List;

/**
 * Runs one replica: shows its core the time and what peers say, and carries out, in its part of a
 * turn, what the core wants done. Owned by the loop; everything it decides is decided by the core.
 */
final class GroupRunner<R> implements Comparable<GroupRunner<?>> {
  private final GroupId id;
  private final RaftCore core;
  private final StateMachine<R> machine;
  private final GroupListener listener;
  private final Turns turns;
  private final Meter meter;
  private final GroupHandle<R> desk;
  private final ReadDesk reads;
  private final Applier<R> applier;
  private final Checkpoints checkpoints;
  private final SnapshotTraffic snapshots;
  private final RetainedLog kept;
  private final TurnRecords records;
  private long toldLogBytes;
  private boolean isSuspect;
  private boolean isDirty;

  GroupRunner(
      GroupId id,
      RaftCore core,
      StateMachine<R> machine,
      GroupListener listener,
      RaftConfig config,
      ReplicaPorts ports) {
    this.id = id;
    this.core = core;
    this.machine = machine;
    this.isSuspect = core.lost().isPresent();
    this.records = new TurnRecords(id);
    this.listener = listener;
    this.turns = ports.turns();
    this.meter = ports.meter();
    Proposals<R> proposals = new Proposals<>();
    this.applier = new Applier<>(machine, proposals, machine.recovered().position(), this::wake);
    this.checkpoints =
        new Checkpoints(
            machine, applier, core::appliedHeader, config.checkpointLogBytes(), this::compact);
    this.snapshots =
        new SnapshotTraffic(
            new SnapshotReplica(this, core, machine, applier, checkpoints, records, ports),
            ports.snapshotLoops());
    this.kept = new RetainedLog(id, core, applier, snapshots, ports);
    this.reads = new ReadDesk(core, applier, config, ports);
    this.desk =
        new GroupHandle<>(id, core, machine, proposals, reads, checkpoints, ports, this::wake);
  }

  GroupId id() {
    return id;
  }

  int replica() {
    return core.self();
  }

  GroupStatus status() {
    return core.status();
  }

  long term() {
    return core.status().term();
  }

  GroupProbe probe() {
    return core.probe();
  }

  /** What whoever has opened this replica gets to see of it. */
  RaftGroup<R> group() {
    return desk;
  }

  /** What the log holds of this replica, if all of its entries are taken as lost. */
  RecoveredGroup promised() {
    GroupProbe probe = core.probe();
    HardState hard = new HardState(probe.status().term(), probe.votedFor(), 0);
    return new RecoveredGroup(id, hard, probe.status().last(), List.of(), core.lost());
  }

  /** Whether something it has promised may be missing from its log. */
  boolean isSuspect() {
    return isSuspect;
  }

  /** Log bytes a restart would read back and apply again; they change only in turns. */
  long logBytes() {
    return isClosed() ? 0 : checkpoints.logBytes();
  }

  /** By how much they have grown since this was asked last. */
  long logGrowth() {
    long before = toldLogBytes;
    toldLogBytes = logBytes();
    return toldLogBytes - before;
  }

  /** Writes a checkpoint now, if there is anything new. */
  void checkpoint() {
    checkpoints.hurry();
    if (!checkpoints.isIdle()) {
      wake(); // Who sleeps would not see to it that one that fails is tried again.
    }
  }

  /**
   * Writes a checkpoint if a restart would have much to apply again; {@code then} is called when
   * that has ended, well or not.
   */
  void writeOut(Runnable then) {
    if (!isClosed() && checkpoints.isDueInQuiet()) {
      checkpoints.start();
    }
    checkpoints.whenIdle(then);
  }

  /** Marks this replica for the next turn; false if it was marked already. */
  boolean markDirty() {
    boolean first = !isDirty;
    isDirty = true;
    return first;
  }

  /** Its turn has come. */
  void clearDirty() {
    isDirty = false;
  }

  /** What recovery found to be written to the log. */
  void repair(GroupRecovery recovery) {
    records.repair(recovery);
    wake();
  }

  /** Whether its group sleeps, so that it neither hears its leader nor speaks to its followers. */
  boolean isGroupAsleep() {
    return core.isAsleep();
  }

  /**
   * Whether it need not be shown the time before something else wakes it: its group sleeps, and
   * nothing here waits for what may never come.
   */
  boolean isAsleep() {
    return isGroupAsleep()
        && desk.isIdle()
        && applier.isIdle()
        && snapshots.isIdle()
        && kept.isEmpty()
        && checkpoints.isIdle();
  }

  /**
   * What it holds does not sleep: other groups may need the memory, and a restart would apply all
   * of its log again.
   */
  void relieve() {
    if (checkpoints.isDueInQuiet()) {
      checkpoints.start();
      wake();
    }
  }

  /** The node of the leader in whose care it sleeps is silent. */
  void leaderSilent() {
    core.leaderSilent();
    wake();
  }

  /**
   * The node of the leader in whose care it sleeps lives another life; perhaps it leads no more.
   */
  void askLeader() {
    core.wake();
    wake();
  }

  /** Nothing can be sent to {@code node}. */
  void unreachable(int node) {
    core.unreachable(node);
  }

  /** Nodes that could lead in its place without delay; none if it does not lead. */
  List<Integer> successors() {
    return core.successors();
  }

  /** The nodes of those it leads. */
  List<Integer> followers() {
    return core.status().membership().all().stream()
        .filter(replica -> replica != core.self())
        .map(ReplicaNumber::node)
        .toList();
  }

  void tick(long nowNanos) {
    core.tick(nowNanos);
    snapshots.tick();
    kept.tick();
    checkpoints.tick();
    desk.tick();
    // Memory that another group's checkpoint has freed wakes nobody.
    if (core.hasReady() || applier.hasBacklog()) {
      wake();
    }
  }

  void step(int from, Message message) {
    boolean wasAsleep = core.isAsleep();
    core.step(from, message);
    if (message instanceof Message.SnapshotReply reply && core.status().isLeader()) {
      snapshots.onReply(from, reply);
      wake();
    }
    stirred(wasAsleep);
  }

  /** Many an answer changes nothing, because a quorum has answered before: it is worth no turn. */
  private void stirred(boolean wasAsleep) {
    if (!isDirty && (core.hasReady() || core.isAsleep() != wasAsleep)) {
      wake();
    }
  }

  /** First half of a turn: closes the turn's reads into one round and drains the core. */
  Ready takeReady(List<WalRecord> into) {
    reads.startRounds();
    Ready ready = core.ready();
    reads.told(core.status().commitIndex());
    if (isSuspect && core.lost().isEmpty()) {
      isSuspect = false;
      machine.regained();
      records.regained();
    }
    records.drain(ready, into);
    return ready;
  }

  /** How much was left over from earlier turns. */
  int backlog() {
    return applier.backlog() + reads.backlog();
  }

  /** Second half: what may happen without waiting for this turn's fsync. */
  void settle(Ready ready, LogReader log, TurnBudget budget) {
    applier.commit(ready.committed());
    reads.grant(ready.readGrants());
    for (FetchRequest fetch : ready.fetches()) {
      meter.count("flotilla_raft_fetches_total", 1);
      log.read(id, fetch, entries -> fetched(fetch.peer(), fetch.fromIndex(), entries));
    }
    ready.snapshotsTo().forEach(this::sendSnapshot);
    ready.chunks().forEach(snapshots::onChunk);
    apply(budget);
    desk.ended(ready);
    if (ready.statusChanged()) {
      if (!core.status().isLeader()) {
        snapshots.stopSending();
      }
      listener.onStatus(core.status());
    }
  }

  /** This replica's log is durable up to {@code last}. */
  void persisted(LogPosition last) {
    core.persisted(last);
    stirred(core.isAsleep());
  }

  /** A message that waited for the disk has been sent. */
  void sentAfterPersist(Message message) {
    core.sentAfterPersist(message);
  }

  boolean isClosed() {
    return desk.isClosed();
  }

  /**
   * Ends this replica: it leads nothing any more, whoever waits is told so, and what is still under
   * way on other loops comes back to nobody.
   */
  void close() {
    desk.close();
    snapshots.close();
    kept.close();
    machine.close();
    listener.onStatus(desk.status());
  }

  @Override
  public int compareTo(GroupRunner<?> other) {
    return id.compareTo(other.id);
  }

  private void apply(TurnBudget budget) {
    if (applier.applySome(budget)) {
      core.applied(applier.applied());
      checkpoints.maybeStart();
    }
    boolean hasReads = reads.release(budget);
    // The core hands out some at a time; who falls asleep with the rest would keep it.
    if (hasReads || applier.hasBacklog() || core.hasReady()) {
      wake();
    }
  }

  private void fetched(int peer, long fromIndex, List<Entry> entries) {
    core.fetched(peer, fromIndex, entries);
    wake();
  }

  private void sendSnapshot(int peer) {
    if (checkpoints.hasOne()) {
      kept.behind(snapshots.sendTo(peer), peer);
    } else {
      checkpoints.start();
      core.snapshotFailed(peer);
    }
  }

  private void compact(LogPosition position) {
    kept.covered(position);
    records.compacted(position);
    wake();
  }

  private void wake() {
    turns.wake(this);
  }
}
