package io.flotilla.raft;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;

/**
 * Receives a snapshot. All methods run on a file loop, in order. The current state is untouched
 * until {@link #commit}.
 */
public interface SnapshotSink {
  /** Stages the next bytes; offsets are contiguous, unless {@link #next} skips some. */
  void write(long offset, ByteString bytes) throws DiskException;

  /**
   * The offset from which it needs bytes, after a write that has ended at {@code offset}. It is
   * asked again with its own answer, until that stays the same.
   */
  default long next(long offset) throws DiskException {
    return offset;
  }

  /**
   * Verifies what was staged and makes it the durable checkpoint, atomically.
   *
   * @return false if the bytes are not a valid checkpoint; then nothing has changed
   */
  boolean commit() throws DiskException;

  /** Drops what was staged, unless it is kept as {@link SnapshotParts}. */
  void abort();
}
