package io.flotilla.raft.wal;

import io.flotilla.base.runtime.DiskException;

/** Receives a log's disk events, on the log loop. */
public interface WalListener {
  /** The disk has failed, and nothing more becomes durable. Called once. */
  void broken(DiskException failure);

  /** An entry that a checkpoint covers cannot be read. Nothing is lost, and the log goes on. */
  default void coveredDamaged(DiskException failure) {}

  /** Called when appends start or stop waiting for free space. */
  default void full(boolean isFull) {}

  /**
   * An election waits for the log, which cannot grow or, on a copy-on-write file system, even
   * overwrite its own space. Returns whether some space was freed.
   */
  default boolean makeRoomForElection() throws DiskException {
    return false;
  }

  /** A batch was written, and the log has room for the next. */
  default void settled() throws DiskException {}
}
