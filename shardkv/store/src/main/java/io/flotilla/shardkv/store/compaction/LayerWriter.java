package io.flotilla.shardkv.store.compaction;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.shardkv.store.checkpoint.Checkpoint;
import io.flotilla.shardkv.store.checkpoint.CheckpointDirectory;
import io.flotilla.shardkv.store.checkpoint.Layer;
import io.flotilla.shardkv.store.checkpoint.LayerEntry;
import io.flotilla.shardkv.store.checkpoint.LayerEntry.NamespaceEntry;
import io.flotilla.shardkv.store.memory.Overlay;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.DirectoryEntries;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.FileEntry;
import io.flotilla.shardkv.store.table.TableFile;
import io.flotilla.shardkv.store.table.TableFormat;
import io.flotilla.shardkv.store.table.TableKey;
import io.flotilla.shardkv.store.table.TableWriter;
import io.flotilla.shardkv.store.walk.LayerWalk;
import io.flotilla.shardkv.store.walk.MergedWalk;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Merges an overlay and the layers below it into one new layer. Runs on the file loop, in slices,
 * so that other work can interleave.
 */
public final class LayerWriter {
  /** How much is written in a slice. */
  private static final long SLICE_BYTES = 1 << 20;

  /** The estimated overhead of a key, for sizing slices. */
  private static final int KEY_COST_BYTES = 64;

  private final CheckpointDirectory directory;
  private final Sources sources;
  private final ArrayDeque<Part> parts = new ArrayDeque<>();
  private final List<TableFile> tables = new ArrayList<>();
  private final List<NamespaceEntry> namespaces = new ArrayList<>();
  private final List<Long> numbers = new ArrayList<>();
  private Optional<TableWriter> writer = Optional.empty();
  private Optional<MergedWalk> walk = Optional.empty();
  private long tableBytesMax;
  private long indexBytes;

  /**
   * The inputs of a new layer.
   *
   * @param overlay the newest input
   * @param layers the layers below it, newest first
   * @param isOldest whether no layer remains below, so that removal markers can be dropped
   * @param tableBytesMax the size at which a new table is started
   * @param staying the files whose large values are not written again
   * @param owners the namespaces that may have rows in the checkpoint with the new layer
   */
  public record Sources(
      Overlay overlay,
      List<Layer> layers,
      boolean isOldest,
      long tableBytesMax,
      TableFormat format,
      Predicate<FileEntry> staying,
      Set<Namespace> owners) {
    public Sources {
      layers = List.copyOf(layers);
    }

    /** The same with only the newest {@code count} layers. */
    Sources newest(int count) {
      return new Sources(
          overlay,
          layers.subList(0, count),
          isOldest && count == layers.size(),
          tableBytesMax,
          format,
          staying,
          owners);
    }

    /** The namespaces of all inputs. */
    public TreeSet<Namespace> namespaces() {
      TreeSet<Namespace> known = new TreeSet<>(overlay.namespaces());
      layers.stream()
          .flatMap(layer -> layer.entry().namespaces().stream())
          .forEach(entry -> known.add(entry.namespace()));
      return known;
    }

    private boolean hidesBelow(Namespace namespace) {
      return !isOldest
          && (overlay.hidesBelow(namespace)
              || layers.stream().anyMatch(layer -> layer.hidesBelow(namespace)));
    }

    private MergedWalk walk(Part part) {
      List<LayerWalk> walks = new ArrayList<>();
      walks.add(overlay.sorted(part.namespace(), part.kind()));
      if (!overlay.hidesBelow(part.namespace())) {
        walks.addAll(
            Checkpoint.walks(
                layers, part.namespace(), part.kind(), ByteString.EMPTY, Direction.FORWARD));
      }
      return new MergedWalk(walks);
    }
  }

  /** One table of one namespace. */
  private record Part(Namespace namespace, RowKind kind) {}

  /** Writes only the namespaces of {@code wanted}, which ascend. */
  LayerWriter(CheckpointDirectory directory, Sources sources, Collection<Namespace> wanted) {
    this.directory = directory;
    this.sources = sources;
    for (Namespace namespace : wanted) {
      for (RowKind kind : RowKind.values()) {
        parts.add(new Part(namespace, kind));
      }
    }
  }

  /** Writes a slice; true if that was the last. */
  boolean writeSlice() throws DiskException, StoreDamage {
    long budget = SLICE_BYTES;
    while (budget > 0) {
      if (parts.isEmpty()) {
        finishTable();
        return true;
      }
      Part part = parts.getFirst();
      if (walk.isEmpty()) {
        walk = Optional.of(begin(part));
      }
      MergedWalk keys = walk.get();
      keys.advance();
      if (keys.atEnd()) {
        parts.removeFirst();
        walk = Optional.empty();
      } else {
        budget -= KEY_COST_BYTES + write(part, keys.winner());
      }
    }
    return false;
  }

  /** The written layer; empty if it has no content. */
  Optional<Layer> layer() {
    return Layer.of(tables, namespaces, indexBytes);
  }

  /** The numbers of the files that were begun. */
  List<Long> numbers() {
    return numbers;
  }

  /** Deletes the files written so far. */
  void discard() {
    writer.ifPresent(TableWriter::close);
    numbers.forEach(directory::discard);
  }

  private MergedWalk begin(Part part) {
    Namespace namespace = part.namespace();
    int last = namespaces.size() - 1;
    if (last < 0 || !namespaces.get(last).namespace().equals(namespace)) {
      namespaces.add(new NamespaceEntry(namespace, sources.hidesBelow(namespace), 0, 0, 0));
    }
    return sources.walk(part);
  }

  /** Writes the entry at which {@code source} stands, and returns how many bytes that has moved. */
  private long write(Part part, LayerWalk source) throws DiskException, StoreDamage {
    if (DirectoryEntries.areIn(part.namespace())
        && source
            .row()
            .filter(entry -> DirectoryEntries.isStale(part.kind(), entry.row(), sources.owners()))
            .isPresent()) {
      return 0;
    }
    ByteString key = source.key();
    if (source instanceof Layer.TableWalk filed && filed.encoded().isPlain()) {
      long bytes = (long) key.size() + table().copy(filed.encoded());
      count(part.kind(), 1, bytes);
      return bytes;
    }
    Optional<StoredRow> row = source.row();
    if (row.isEmpty() && sources.isOldest()) {
      return 0;
    }
    count(
        part.kind(),
        row.isPresent() ? 1 : 0,
        row.isPresent() ? key.size() + row.get().valueBytes() : 0);
    byte[] tableKey = TableKey.of(part.namespace(), part.kind(), key);
    return (long) key.size() + table().put(tableKey, row, sources.staying());
  }

  /** The table for the next entry. */
  private TableWriter table() throws DiskException, StoreDamage {
    if (writer.isPresent() && writer.get().isFull(tableBytesMax)) {
      finishTable();
    }
    if (writer.isEmpty()) {
      tableBytesMax = MergeRules.tableBytes(sources.tableBytesMax(), directory.freeBytes());
      long number = directory.nextNumber();
      numbers.add(number);
      writer = Optional.of(directory.createTable(number, sources.format()));
    }
    return writer.get();
  }

  /** Counts one entry, which is the marker of a removed key if {@code rows} is 0. */
  private void count(RowKind kind, int rows, long bytes) {
    int last = namespaces.size() - 1;
    NamespaceEntry entry = namespaces.get(last);
    namespaces.set(last, entry.plus(rows, 1 - rows, bytes));
    indexBytes += kind == RowKind.EXPIRY ? LayerEntry.sizeOf(rows, bytes) : 0;
  }

  private void finishTable() throws DiskException, StoreDamage {
    if (writer.isPresent()) {
      TableWriter done = writer.get();
      tables.add(directory.finishTable(done, sources.isOldest()));
      done.close();
      writer = Optional.empty();
    }
  }
}
