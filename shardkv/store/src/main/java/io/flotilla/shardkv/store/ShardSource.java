package io.flotilla.shardkv.store;

import com.google.common.collect.RangeSet;
import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.checkpoint.Checkpoint;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the rows of a page by merging a walk of each shard. A row costs little, but each shard
 * costs a block of every layer, so this suits long pages and few shards.
 */
final class ShardSource implements PageSource {
  /** A few rows of a few shards cost less than the way to the read loop and back. */
  private static final int GLANCED_SHARDS_MAX = 4;

  private static final int GLANCED_KEYS_MAX = 16;

  private final OnDiskRows files;
  private final Checkpoint view;
  private final List<Namespace> namespaces;
  private final List<Namespace> inFiles;
  private final PageQuery query;

  ShardSource(OnDiskRows files, List<Namespace> namespaces, PageQuery query) {
    this.files = files;
    this.view = files.newest();
    this.namespaces = namespaces;
    this.inFiles = view.layers().isEmpty() ? List.of() : namespaces;
    this.query = query;
  }

  @Override
  public List<Namespace> walked() {
    return namespaces;
  }

  @Override
  public List<Namespace> inFiles() {
    return inFiles;
  }

  @Override
  public Optional<OnDiskPage> glance(RangeSet<RowKey> gaps) {
    if (inFiles.size() > GLANCED_SHARDS_MAX) {
      return Optional.empty();
    }
    return files.glance(
        () -> OnDiskPage.read(view, gaps, inFiles, query, query.range(), 1, GLANCED_KEYS_MAX));
  }

  @Override
  public void read(
      RangeSet<RowKey> gaps,
      KeyRange range,
      int pages,
      Consumer<OnDiskPage> then,
      Runnable onLost) {
    files.look(
        () -> OnDiskPage.read(view, gaps, inFiles, query, range, pages, OnDiskPage.KEYS_MAX),
        then,
        onLost);
  }

  @Override
  public boolean choose(PageBuilder page, ByteString key, StoredRow found) {
    return page.take(key, found);
  }

  @Override
  public boolean hasGivenUp() {
    return false;
  }
}
