package io.flotilla.raft.replica;

import io.flotilla.raft.GroupId;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.SnapshotParts;
import io.flotilla.raft.SnapshotSink;
import io.flotilla.raft.SnapshotSource;
import io.flotilla.raft.StateMachine;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.core.message.Message;
import io.flotilla.raft.snapshot.CopyLimit;
import java.util.Optional;

/**
 * Gives {@link SnapshotTraffic} the parts of a replica it needs, and puts an installed snapshot in
 * force everywhere: state machine, applier, core, log. Owned by the loop.
 */
final class SnapshotReplica implements SnapshotTraffic.Replica {
  private final Owner owner;
  private final RaftCore core;
  private final StateMachine<?> machine;
  private final Applier<?> applier;
  private final Checkpoints checkpoints;
  private final TurnRecords records;
  private final ReplicaPorts ports;

  /** The runner of the replica. */
  interface Owner {
    GroupId id();

    boolean isClosed();

    /** Schedules a turn for the replica. */
    void wake();
  }

  SnapshotReplica(
      Owner owner,
      RaftCore core,
      StateMachine<?> machine,
      Applier<?> applier,
      Checkpoints checkpoints,
      TurnRecords records,
      ReplicaPorts ports) {
    this.owner = owner;
    this.core = core;
    this.machine = machine;
    this.applier = applier;
    this.checkpoints = checkpoints;
    this.records = records;
    this.ports = ports;
  }

  @Override
  public void send(int to, Message message) {
    ports.links().send(owner.id(), core.self(), to, message);
    // Flush now: this runs between turns, and the term could change before the next one.
    ports.links().flush();
    owner.wake();
  }

  @Override
  public long term() {
    return core.status().term();
  }

  @Override
  public SnapshotSource openSnapshot() {
    return machine.openSnapshot();
  }

  @Override
  public SnapshotSink beginRestore(SnapshotHeader header, long length) {
    return machine.beginRestore(header, length);
  }

  @Override
  public Optional<SnapshotParts> parts() {
    return machine.snapshotParts();
  }

  @Override
  public void beforeInstall(SnapshotHeader header, Runnable commit, Runnable overtaken) {
    applier.hold();
    checkpoints.whenIdle(() -> {
      // Replication may have passed the snapshot while its last bytes were staged.
      if (header.position().index() > applier.applied().index()) {
        commit.run();
      } else {
        applier.resume();
        owner.wake();
        overtaken.run();
      }
    });
  }

  @Override
  public void installed(SnapshotHeader header) {
    if (owner.isClosed()) {
      return; // Durable, and found again if this replica is ever opened.
    }
    ports.meter().count("flotilla_raft_snapshots_installed_total", 1);
    machine.restored();
    applier.restored(header.position());
    checkpoints.installed(header.position());
    core.snapshotInstalled(header);
    boolean goesOn = core.status().last().index() > header.position().index();
    if (goesOn && !records.isReplacing()) {
      // Entries after the snapshot may have been acknowledged, so they stay (section 7).
      core.compacted(header.position());
      records.compacted(header.position());
    } else {
      records.reset(header.position());
    }
    owner.wake();
  }

  @Override
  public void notInstalled(String reason) {
    applier.resume();
    ports.meter().count("flotilla_raft_snapshots_refused_total", 1);
    owner.wake();
  }

  @Override
  public void overtaken(int leader, SnapshotHeader header) {
    core.snapshotOvertaken(leader, header.position());
    owner.wake();
  }

  /**
   * A majority may depend on a voter at any moment, so only learners wait. They too stop waiting
   * before the log behind their snapshots is released, or they would start over for ever.
   */
  @Override
  public Optional<CopyLimit> limitFor(int peer) {
    boolean isUrgent = core.status().membership().isVoter(peer) || ports.budget().isMuchKept();
    return isUrgent ? Optional.empty() : Optional.of(ports.copyLimit());
  }

  @Override
  public long appliedIndex() {
    return applier.applied().index();
  }

  @Override
  public void snapshotFailed(int peer) {
    core.snapshotFailed(peer);
    owner.wake();
  }
}
