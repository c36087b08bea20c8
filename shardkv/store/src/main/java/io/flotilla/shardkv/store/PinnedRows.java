package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowSource;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Collection;
import java.util.List;

/**
 * A durable checkpoint pinned for reading. Its rows do not change until it is closed, whatever
 * happens to the store. On a file loop, unless noted otherwise.
 */
public interface PinnedRows extends RowSource, AutoCloseable {
  /** The checkpoint's position and membership. Any loop. */
  SnapshotHeader header();

  /** The checkpoint's opaque metadata. Any loop. */
  ByteString meta();

  /** Reads data rows of several namespaces as one page. */
  Page page(Collection<Namespace> namespaces, PageQuery query) throws StoreDamage;

  /** The rows of a page, at least one if any exist, and whether others follow. */
  record Page(List<PageRow> rows, boolean hasMore) {}

  /** The bytes of the files that the store has replaced since. On the group's loop. */
  long replacedBytes();

  /** Unpins the checkpoint. Any loop; idempotent. */
  @Override
  void close();
}
