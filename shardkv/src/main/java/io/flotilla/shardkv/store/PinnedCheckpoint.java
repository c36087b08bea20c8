package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowKind;
import java.util.concurrent.atomic.AtomicBoolean;

/** Reads a checkpoint that the creator has retained. */
final class PinnedCheckpoint implements PinnedRows {
  private final Checkpoint checkpoint;
  private final Runnable unpin;
  private final AtomicBoolean isOpen = new AtomicBoolean(true);

  /** {@code unpin} runs once, on the closing thread. */
  PinnedCheckpoint(Checkpoint checkpoint, Runnable unpin) {
    this.checkpoint = checkpoint;
    this.unpin = unpin;
  }

  @Override
  public SnapshotHeader header() {
    return checkpoint.manifest().header();
  }

  @Override
  public ByteString meta() {
    return checkpoint.manifest().meta();
  }

  @Override
  public RowCursor scan(Namespace namespace, RowKind kind, ByteString fromInclusive) {
    return checkpoint.scan(namespace, kind, fromInclusive);
  }

  @Override
  public void close() {
    if (isOpen.getAndSet(false)) {
      unpin.run();
    }
  }
}
