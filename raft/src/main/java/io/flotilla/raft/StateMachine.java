package io.flotilla.raft;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a group replicates. Deterministic: the same commands in the same order give the same state
 * and the same results on every replica; time and chance come only inside commands.
 *
 * <p>All methods run on the group's loop and must not block; work on files happens on a loop of the
 * machine's own and comes back by the callback it was handed.
 *
 * @param <R> what applying a command answers
 */
public interface StateMachine<R> {
  /**
   * The checkpoint this machine was opened from: nothing up to its position will be applied again,
   * everything after it will. {@link LogPosition#ZERO} for a new one.
   */
  SnapshotHeader recovered();

  /**
   * Present if a damaged checkpoint was set aside: the last index this replica may have
   * acknowledged, and its term at that time. The replica neither votes nor leads until it has
   * recovered those entries. The machine stores this until {@link #regained}.
   */
  default Optional<LogPosition> lost() {
    return Optional.empty();
  }

  /** The {@link #lost} entries are durable here again. */
  default void regained() {}

  /**
   * Loads from files what the next {@code commands} need, on another loop, because {@link #apply}
   * must not wait for the disk.
   *
   * @return false if there is nothing to wait for; otherwise nothing is applied until {@code then}
   *     is called, once, on the group's loop
   */
  default boolean prefetch(List<Entry> commands, Runnable then) {
    return false;
  }

  /**
   * Applies committed commands. An exception is a broken invariant and stops the group. A machine
   * that finds its state damaged returns no more results and asks its owner to close it.
   */
  void apply(ApplyBatch<R> batch);

  /**
   * Applies a part of the batch, and returns the position that it has reached. A machine whose
   * small commands can read or write much stops early, but not before the first command of a
   * prefetch. The rest is then prefetched again, and waits for {@link #room} and for the turns of
   * other groups.
   */
  default LogPosition applyStep(ApplyBatch<R> batch) {
    apply(batch);
    return batch.last();
  }

  /**
   * Whether applying must wait for work that earlier commands have caused. Unlike {@link
   * Room#NONE}, this refuses no proposal. It is asked again at the next tick.
   */
  default boolean isCongested() {
    return false;
  }

  /**
   * Writes the state as of the last applied batch to durable files, all or nothing; applying goes
   * on meanwhile. At most one at a time, unless the owner of the group calls {@link
   * RaftGroup#checkpointNow}. Only after {@code done} may the log before {@code header.position()}
   * be dropped.
   */
  void checkpoint(SnapshotHeader header, CheckpointDone done);

  /**
   * Whether the machine wants a checkpoint before the log's size requires one.
   *
   * @param isQuiet whether the group is nearly idle, so that a checkpoint would delay no requests
   */
  default boolean wantsCheckpoint(boolean isQuiet) {
    return false;
  }

  /** Whether its files hold enough dead data to be worth a checkpoint and {@link #freeSpace}. */
  default boolean wastesSpace(Thrift thrift) {
    return false;
  }

  /**
   * Rewrites the newest checkpoint without its dead data, if that is worth it. Checkpoints may be
   * written meanwhile. At most one at a time; {@code done} is not called after {@link #close}.
   */
  default void freeSpace(Thrift thrift, CheckpointDone done) {
    done.durable();
  }

  /** How much work disk space is worth. */
  enum Thrift {
    /** Little, because requests compete for the disk. */
    BUSY,
    /** More, because the group is nearly idle. */
    QUIET,
    /** Much, because space is short or an operator has asked. */
    URGENT
  }

  /** The machine's remaining capacity until its next checkpoint is durable. */
  default Room room() {
    return Room.ENOUGH;
  }

  /**
   * Whether a command may be proposed despite {@link Room#LITTLE}: it adds little data, and other
   * work waits for it.
   */
  default boolean isUrgent(ByteString command) {
    return false;
  }

  /** The size of the checkpoint's files. A node's quota leaves room to write them once more. */
  default long fileBytes() {
    return 0;
  }

  /** A machine's free memory. */
  enum Room {
    /** No backpressure. */
    ENOUGH,
    /** Only urgent proposals are accepted; entries already in the log are applied. */
    LITTLE,
    /** Nothing is applied. */
    NONE
  }

  /** Pins the newest durable checkpoint for sending it to a follower. */
  SnapshotSource openSnapshot();

  /** Prepares to receive a checkpoint of {@code length} bytes from the leader. */
  SnapshotSink beginRestore(SnapshotHeader header, long length);

  /** Present if interrupted snapshots resume; it then replaces {@link #beginRestore}. */
  default Optional<SnapshotParts> snapshotParts() {
    return Optional.empty();
  }

  /**
   * Replaces the state by the checkpoint whose {@link SnapshotSink#commit} has just succeeded.
   * Until then the old state stays in force; no batch is applied between commit and this call.
   */
  void restored();

  /** Releases files; this is the last call. */
  void close();

  /** How a checkpoint ended, called on the group's loop. */
  interface CheckpointDone {
    /** Runs one of the two callbacks. */
    static CheckpointDone of(Runnable onDurable, Consumer<DiskException> onFailure) {
      return new CheckpointDone() {
        @Override
        public void durable() {
          onDurable.run();
        }

        @Override
        public void failed(DiskException failure) {
          onFailure.accept(failure);
        }
      };
    }

    /** It is durable. */
    void durable();

    /** It failed; the previous checkpoint is still the one in force. */
    void failed(DiskException failure);
  }
}
