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
   * A disk that has been full since the start refuses to overwrite the log's own space, as a
   * copy-on-write file system does. Called before each retry.
   */
  default void stalledSinceStart() throws DiskException {}
}
