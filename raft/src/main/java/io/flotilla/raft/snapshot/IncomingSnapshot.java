package io.flotilla.raft.snapshot;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.SnapshotSink;
import java.util.ArrayDeque;

/**
 * Receives a snapshot: stages it in order, then verifies and installs it as a whole. The current
 * state is untouched until {@link SnapshotSink#commit}. Owned by the group's loop.
 *
 * <p>The next chunks wait for a write that is running. Those that are out of order, or arrive
 * during the installation, are answered with the current offset. Without a reply the leader would
 * consider the follower dead and release the log after the snapshot.
 */
public final class IncomingSnapshot {
  /** What the transfer tells its owner, on the group's loop. */
  public interface Port {
    /** Bytes up to {@code nextOffset} are staged. */
    void staged(long nextOffset);

    /** All bytes are staged; the owner calls {@link #commit} when the state may be replaced. */
    void complete();

    /** The snapshot is now the durable checkpoint. */
    void committed();

    /** What was staged is dropped; the leader may start again. */
    void failed(String reason);

    /** The disk has no space for the snapshot. {@link #failed} follows. */
    void lackedSpace(long bytes);
  }

  private final SnapshotHeader header;
  private final long length;
  private final SnapshotSink sink;
  private final SnapshotLoops loops;
  private final Port port;
  private final ArrayDeque<ByteString> waiting = new ArrayDeque<>();
  private long staged;

  /** The end of the last chunk that is staged, being written or waiting. */
  private long accepted;

  private boolean isWriting;
  private boolean isOver;

  public IncomingSnapshot(
      SnapshotHeader header, long length, SnapshotSink sink, SnapshotLoops loops, Port port) {
    this.header = header;
    this.length = length;
    this.sink = sink;
    this.loops = loops;
    this.port = port;
  }

  /** Whether chunks of a snapshot described so belong to this transfer. */
  public boolean isOf(SnapshotHeader otherHeader, long otherLength) {
    return header.equals(otherHeader) && length == otherLength;
  }

  /** Stages the chunk in its turn if it is next; otherwise reports the current offset. */
  public void onChunk(long offset, ByteString bytes) {
    if (isOver
        || offset != accepted
        || bytes.size() > length - accepted
        || waiting.size() > ChunkWindow.CHUNKS_MAX) {
      port.staged(staged);
      return;
    }
    accepted += bytes.size();
    waiting.add(bytes);
    writeNext();
  }

  private void writeNext() {
    if (!isWriting && !waiting.isEmpty()) {
      isWriting = true;
      long offset = staged;
      ByteString bytes = waiting.element();
      loops.files().execute(() -> write(offset, bytes));
    }
  }

  /** Makes the staged bytes the durable checkpoint. */
  public void commit() {
    loops.files().execute(this::commitFiles);
  }

  /** Ends the transfer; a commit that is already under way still reports. */
  public void abort() {
    if (!isOver) {
      isOver = true;
      loops.files().execute(sink::abort);
    }
  }

  /** Drops a complete transfer instead of committing it. */
  public void discard() {
    loops.files().execute(sink::abort);
  }

  private void write(long offset, ByteString bytes) {
    try {
      sink.write(offset, bytes);
      skipFrom(offset + bytes.size());
    } catch (DiskException failure) {
      fail(failure);
    }
  }

  /** Each skip is a task of its own, because the sink may read what it skips. */
  private void skipFrom(long offset) {
    try {
      long next = sink.next(offset);
      if (next == offset) {
        loops.loop().execute(() -> written(next));
      } else {
        loops.files().execute(() -> skipFrom(next));
      }
    } catch (DiskException failure) {
      fail(failure);
    }
  }

  private void written(long nextOffset) {
    isWriting = false;
    // After a skip, the waiting chunks are not the next ones any more.
    if (nextOffset != staged + waiting.remove().size()) {
      waiting.clear();
      accepted = nextOffset;
    }
    staged = nextOffset;
    if (isOver) {
      return;
    }
    if (staged == length) {
      isOver = true;
      port.complete();
    } else {
      port.staged(staged);
      writeNext();
    }
  }

  private void commitFiles() {
    try {
      if (sink.commit()) {
        loops.loop().execute(port::committed);
      } else {
        fail("the bytes received are not a valid checkpoint");
      }
    } catch (DiskException failure) {
      fail(failure);
    }
  }

  private void fail(DiskException failure) {
    if (failure instanceof DiskException.Full) {
      loops.loop().execute(() -> port.lackedSpace(length));
    }
    fail(failure.toString());
  }

  private void fail(String reason) {
    sink.abort();
    loops
        .loop()
        .execute(() -> {
          isOver = true;
          port.failed(reason);
        });
  }
}
