package io.flotilla.raft;

import java.util.Optional;

/**
 * What has arrived of earlier snapshots, kept for the next one. It serves only snapshots of the
 * same sender, because the checkpoints of two replicas differ byte for byte.
 */
public interface SnapshotParts {
  /**
   * The parts of a snapshot that was not installed.
   *
   * @param sender the replica that they came from
   * @param index the last entry in that snapshot
   * @param bytes how much has arrived
   */
  record Kept(int sender, long index, long bytes) {}

  /** Empty if nothing is kept. Any loop. */
  Optional<Kept> kept();

  /**
   * Like {@link StateMachine#beginRestore}, but the sink skips what it has from {@code sender}, and
   * keeps its parts when it is aborted. On the group's loop.
   */
  SnapshotSink resume(int sender, SnapshotHeader header, long length);

  /** Deletes the {@link #kept} parts. No sink may be open. On a file loop. */
  void discard();
}
