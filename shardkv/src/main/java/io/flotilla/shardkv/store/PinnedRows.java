package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.shardkv.store.row.RowSource;

/**
 * A durable checkpoint pinned for reading. Its rows do not change until it is closed, whatever
 * happens to the store. On a file loop, unless noted otherwise.
 */
public interface PinnedRows extends RowSource, AutoCloseable {
  /** The checkpoint's position and membership. Any loop. */
  SnapshotHeader header();

  /** The checkpoint's opaque metadata. Any loop. */
  ByteString meta();

  /** Unpins the checkpoint. Any loop; idempotent. */
  @Override
  void close();
}
