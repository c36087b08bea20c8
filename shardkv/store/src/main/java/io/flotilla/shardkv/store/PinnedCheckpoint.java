package io.flotilla.shardkv.store;

import com.google.common.collect.ImmutableRangeSet;
import com.google.protobuf.ByteString;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.shardkv.store.checkpoint.Checkpoint;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.FileEntry;
import io.flotilla.shardkv.store.walk.NamespacesWalk;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Reads a checkpoint that the creator has retained. */
final class PinnedCheckpoint implements PinnedRows {
  private final Checkpoint checkpoint;
  private final Supplier<Checkpoint> newest;
  private final Consumer<StoreDamage> onDamage;
  private final LongConsumer onMarkers;
  private final Runnable unpin;
  private final AtomicBoolean isOpen = new AtomicBoolean(true);

  /**
   * {@code onDamage} runs on the reading thread, and so does {@code onMarkers}, which learns how
   * many a page has passed. {@code unpin} runs once on the closing one.
   */
  PinnedCheckpoint(
      Checkpoint checkpoint,
      Supplier<Checkpoint> newest,
      Consumer<StoreDamage> onDamage,
      LongConsumer onMarkers,
      Runnable unpin) {
    this.onDamage = onDamage;
    this.onMarkers = onMarkers;
    this.newest = newest;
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
    RowCursor cursor = checkpoint.scan(namespace, kind, fromInclusive);
    return new RowCursor() {
      @Override
      public boolean next() throws StoreDamage {
        return reporting(cursor::next);
      }

      @Override
      public ByteString key() {
        return cursor.key();
      }

      @Override
      public Row row() {
        return cursor.row();
      }
    };
  }

  @Override
  public Page page(List<Namespace> namespaces, PageQuery query) throws StoreDamage {
    return reporting(() -> read(namespaces, query));
  }

  private <T> T reporting(FileReads.Look<T> look) throws StoreDamage {
    try {
      return look.look();
    } catch (StoreDamage damage) {
      onDamage.accept(damage);
      throw damage;
    }
  }

  private Page read(List<Namespace> namespaces, PageQuery query) throws StoreDamage {
    Direction direction = query.direction();

    NamespacesWalk walk = new NamespacesWalk(query.range(), direction);
    for (Namespace namespace : namespaces) {
      walk.add(
          namespace, checkpoint.walk(ImmutableRangeSet.of(), namespace, query.range(), direction));
    }
    PageBuilder page = new PageBuilder(query);
    long markers = 0;
    while (!walk.atEnd() && (walk.row().isEmpty() || page.take(walk.key(), walk.row().get()))) {
      markers += walk.row().isEmpty() ? 1 + walk.shadowed() : 0;
      walk.advance();
    }
    onMarkers.accept(markers);
    return new Page(page.rows(), !walk.atEnd());
  }

  @Override
  public long replacedBytes() {
    Set<FileEntry> current = new LinkedHashSet<>(newest.get().files());
    return checkpoint.files().stream()
        .filter(file -> !current.contains(file))
        .mapToLong(FileEntry::bytes)
        .sum();
  }

  @Override
  public void close() {
    if (isOpen.getAndSet(false)) {
      unpin.run();
    }
  }
}
