package io.flotilla.shardkv.store.snapshot;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.SnapshotSource;
import io.flotilla.shardkv.store.checkpoint.Checkpoint;
import io.flotilla.shardkv.store.checkpoint.ManifestCodec;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.FileCheck;
import io.flotilla.shardkv.store.table.FileEntry;
import io.flotilla.shardkv.store.table.TableFile;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A checkpoint as a byte stream: its manifest, then its {@code Manifest.files}. It verifies what it
 * sends, because the receiver would refuse a damaged file again and again.
 */
public final class CheckpointSource implements SnapshotSource {
  private final SnapshotHeader header;
  private final ByteString manifest;
  private final Consumer<StoreDamage> onDamage;
  private final long length;
  private final AtomicBoolean isOpen = new AtomicBoolean(true);
  private final Runnable unpin;
  private final List<Part> parts = new ArrayList<>();

  /** A file, which has this index among those of a table. */
  private record Part(FileEntry file, TableFile table, int index, FileCheck check) {}

  /** {@code onDamage} is called by the reading thread; {@code unpin} runs once, at the close. */
  public CheckpointSource(
      String directory, Checkpoint checkpoint, Consumer<StoreDamage> onDamage, Runnable unpin) {
    this.header = checkpoint.manifest().header();
    this.unpin = unpin;
    this.onDamage = onDamage;
    this.manifest = ManifestCodec.encode(checkpoint.manifest());
    this.length = manifest.size() + checkpoint.manifest().fileBytes();
    Set<FileEntry> seen = new LinkedHashSet<>();
    for (TableFile table : checkpoint.tables()) {
      List<FileEntry> files = table.entry().files();
      for (int i = 0; i < files.size(); i++) {
        if (seen.add(files.get(i))) {
          parts.add(new Part(files.get(i), table, i, new FileCheck(directory, files.get(i))));
        }
      }
    }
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
    for (Part part : parts) {
      if (start < part.file.bytes()) {
        try {
          return verified(part.check, start, part.table.copy(part.index, (int) start, maxBytes));
        } catch (StoreDamage damage) {
          onDamage.accept(damage);
          throw new DiskException.Broken(damage.file() + " is damaged", damage);
        }
      }
      start -= part.file.bytes();
    }
    return ByteString.EMPTY;
  }

  /** Pieces are read in their order, but some more than once. */
  private static ByteString verified(FileCheck check, long start, ByteString piece)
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
