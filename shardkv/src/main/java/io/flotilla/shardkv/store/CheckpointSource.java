package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.SnapshotSource;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.TableCheck;
import io.flotilla.shardkv.store.table.TableFile;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A checkpoint as a byte stream: its manifest, then each table and its values file. It verifies
 * what it sends, because the receiver would refuse a damaged file again and again.
 */
final class CheckpointSource implements SnapshotSource {
  private final SnapshotHeader header;
  private final ByteString manifest;
  private final List<TableFile> tables;
  private final Consumer<StoreDamage> onDamage;
  private final long length;
  private final AtomicBoolean isOpen = new AtomicBoolean(true);
  private final Runnable unpin;
  private final List<TableCheck> checks;

  /** {@code onDamage} is called by the reading thread; {@code unpin} runs once, at the close. */
  CheckpointSource(
      String directory, Checkpoint checkpoint, Consumer<StoreDamage> onDamage, Runnable unpin) {
    this.header = checkpoint.manifest().header();
    this.unpin = unpin;
    this.onDamage = onDamage;
    this.manifest = ManifestCodec.encode(checkpoint.manifest());
    this.tables = checkpoint.tables();
    this.checks = tables.stream().map(table -> new TableCheck(directory, table.entry())).toList();
    this.length = manifest.size() + tables.stream().mapToLong(table -> table.entry().bytes()).sum();
  }

  @Override
  public SnapshotHeader header() {
    return header;
  }

  @Override
  public long length() {
    return length;
  }

  @Override
  public ByteString read(long offset, int maxBytes) throws DiskException {
    if (offset < manifest.size()) {
      return manifest.substring((int) offset, (int) Math.min(manifest.size(), offset + maxBytes));
    }
    long start = offset - manifest.size();
    for (int i = 0; i < tables.size(); i++) {
      TableFile table = tables.get(i);
      if (start < table.entry().bytes()) {
        try {
          return verified(checks.get(i), start, table.copy(start, maxBytes));
        } catch (StoreDamage damage) {
          onDamage.accept(damage);
          throw new DiskException.Broken(damage.file() + " is damaged", damage);
        }
      }
      start -= table.entry().bytes();
    }
    return ByteString.EMPTY;
  }

  /** Pieces are read in their order, but some more than once. */
  private static ByteString verified(TableCheck check, long start, ByteString piece)
      throws StoreDamage {
    long known = check.position() - start;
    if (known >= 0 && known < piece.size()) {
      check.take(piece.substring((int) known).asReadOnlyByteBuffer());
    }
    return piece;
  }

  @Override
  public void close() {
    if (isOpen.getAndSet(false)) {
      unpin.run();
    }
  }
}
