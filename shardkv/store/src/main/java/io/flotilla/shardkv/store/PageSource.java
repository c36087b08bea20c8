package io.flotilla.shardkv.store;

import com.google.common.collect.RangeSet;
import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One of the two algorithms by which a {@link PageRun} finds its rows in one checkpoint. Both give
 * the same page. Owned by the group's loop.
 */
sealed interface PageSource permits ShardSource, DirectorySource {
  /** The namespaces whose keys the page walks. */
  List<Namespace> walked();

  /** Those of them that the files may have keys of. */
  List<Namespace> inFiles();

  /** Does a first read of bounded length at once; empty if the read loop must do it. */
  Optional<OnDiskPage> glance(RangeSet<RowKey> gaps);

  /** Reads the keys for so many pages from the start of {@code range}, on the read loop. */
  void read(
      RangeSet<RowKey> gaps, KeyRange range, int pages, Consumer<OnDiskPage> then, Runnable onLost);

  /** Adds the row that a walked key stands for, if it has one; false if the walk must end. */
  boolean choose(PageBuilder page, ByteString key, StoredRow found);

  /** Whether the page must be read again by a {@link ShardSource}. */
  boolean hasGivenUp();
}
