package io.flotilla.raft.replica;

import io.flotilla.raft.GroupId;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.wal.Wal;
import java.util.TreeMap;

/**
 * Retains the log after each snapshot being sent until its follower has caught up, even if newer
 * checkpoints cover it. Otherwise the follower would need snapshot after snapshot whenever a
 * transfer takes longer than the checkpoint interval.
 *
 * <p>{@link LogBudget} bounds the total of a node. Above that the log is released, and the follower
 * starts over. Owned by the loop.
 */
final class RetainedLog {
  private final GroupId group;
  private final RaftCore core;
  private final Applier<?> applier;
  private final SnapshotTraffic snapshots;
  private final ReplicaPorts ports;
  private final TreeMap<Integer, Need> needs = new TreeMap<>();
  private LogPosition checkpoint = LogPosition.ZERO;
  private long keptAfter = Wal.NOTHING_KEPT;
  private long keptBytes;

  /** A follower needs the log after {@code snapshot}, sent when so many bytes had been applied. */
  private record Need(LogPosition snapshot, long bytesApplied) {}

  RetainedLog(
      GroupId group,
      RaftCore core,
      Applier<?> applier,
      SnapshotTraffic snapshots,
      ReplicaPorts ports) {
    this.group = group;
    this.core = core;
    this.applier = applier;
    this.snapshots = snapshots;
    this.ports = ports;
  }

  /** A snapshot is on its way to {@code peer}. */
  void behind(LogPosition snapshot, int peer) {
    needs.put(peer, new Need(snapshot, applier.bytesApplied()));
    settle();
  }

  /** A durable checkpoint covers the log up to {@code position}. */
  void covered(LogPosition position) {
    checkpoint = position;
    settle();
    tick();
  }

  /** Releases log that is no longer needed, or all of it if the budget is exceeded. */
  void tick() {
    if (needs.isEmpty()) {
      return;
    }
    needs.entrySet().removeIf(need -> !isNeeded(need.getKey(), need.getValue().snapshot()));
    settle();
    if (ports.budget().isTooMuchKept()) {
      close();
    }
  }

  boolean isEmpty() {
    return needs.isEmpty();
  }

  void close() {
    needs.clear();
    settle();
  }

  private boolean isNeeded(int peer, LogPosition snapshot) {
    return snapshots.isSendingTo(peer) || core.isFedFromDisk(peer, snapshot.index());
  }

  private void settle() {
    LogPosition from = checkpoint;
    long after = Wal.NOTHING_KEPT;
    long bytes = 0;
    for (Need need : needs.values()) {
      if (need.snapshot().index() < after) {
        after = need.snapshot().index();
        from = need.snapshot();
      }
      bytes = Math.max(bytes, applier.bytesApplied() - need.bytesApplied());
    }
    ports.budget().kept(bytes - keptBytes);
    keptBytes = bytes;
    if (after != keptAfter) {
      keptAfter = after;
      // SAFETY log-behind-snapshots-stays: otherwise a follower may need snapshots forever
      ports.wal().keepAfter(group, after);
    }
    core.compacted(from);
  }
}
