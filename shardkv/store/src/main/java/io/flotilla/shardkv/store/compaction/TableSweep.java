package io.flotilla.shardkv.store.compaction;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.shardkv.store.checkpoint.Layer;
import io.flotilla.shardkv.store.checkpoint.LayerEntry;
import io.flotilla.shardkv.store.checkpoint.LayerEntry.NamespaceEntry;
import io.flotilla.shardkv.store.row.DirectoryEntries;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.FileEntry;
import io.flotilla.shardkv.store.table.KeyFilter;
import io.flotilla.shardkv.store.table.TableEntry;
import io.flotilla.shardkv.store.table.TableFile;
import io.flotilla.shardkv.store.table.TableKey;
import io.flotilla.shardkv.store.table.TableWriter;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Takes the dead entries out of one table, in two walks: one counts them, and one copies the
 * others. A row is dead if a newer layer overrides it, and so is the marker of a removed key that
 * no older layer has. An entry of the directory of keys also dies with its shard. Works in slices,
 * on the file loop.
 */
final class TableSweep {
  private static final long SLICE_BYTES = 1 << 20;

  /** The estimated cost of looking at a key, for sizing slices. */
  private static final int KEY_COST_BYTES = 256;

  private final List<Layer> newer;
  private final Layer layer;
  private final List<Layer> older;
  private final Set<Namespace> owners;
  private final TableFile table;
  private final Predicate<FileEntry> staying;
  private final TreeMap<Namespace, NamespaceEntry> dead = new TreeMap<>();
  private Optional<TableFile.Cursor> pairs = Optional.empty();
  private long deadBytes;
  private long keptBytes;
  private long keptDataBytes;

  /** The parts of the dead and the kept bytes that are large values in staying files. */
  private long deadStayingBytes;

  private long keptStayingBytes;

  /** Handles an entry, and returns the bytes that it has moved. */
  private interface Visitor {
    long visit(byte[] key, Optional<StoredRow> row) throws DiskException, StoreDamage;
  }

  /**
   * {@code layers} are the oldest of a checkpoint, newest first; number {@code at} has the table.
   * The copy refers to the large values in the {@code staying} files.
   */
  TableSweep(List<Layer> layers, int at, TableFile table, Predicate<FileEntry> staying) {
    this.newer = List.copyOf(layers.subList(0, at));
    this.layer = layers.get(at);
    this.older = List.copyOf(layers.subList(at + 1, layers.size()));
    this.owners = LayerEntry.owners(layers.stream().map(Layer::entry).toList());
    this.table = table;
    this.staying = staying;
  }

  /** Counts a slice of the entries; true if that was the last. */
  boolean countSlice() throws DiskException, StoreDamage {
    return slice(this::count);
  }

  /** Copies a slice of the entries that stay; true if that was the last. */
  boolean copySlice(TableWriter writer) throws DiskException, StoreDamage {
    return slice((key, row) -> isDead(key, row) ? 0 : writer.put(key, row, staying));
  }

  /** The estimated size of the dead entries. */
  long deadBytes() {
    return deadBytes;
  }

  /** The estimated size of the entries that stay. */
  long keptBytes() {
    return keptBytes;
  }

  /** The estimated size of their copy, if they compress as the whole table did. */
  long copyBytes() {
    long copied = keptBytes - keptStayingBytes;
    double share = (double) copied / (copied + deadBytes - deadStayingBytes);
    long stored = table.entry().file().bytes();
    for (TableEntry.Share values : table.entry().values()) {
      stored += table.entry().hasBlocks() && staying.test(values.file()) ? 0 : values.usedBytes();
    }
    return Math.min(copied, (long) (share * stored));
  }

  /** The part of {@link #keptBytes} that is the data of clients. */
  long keptDataBytes() {
    return keptDataBytes;
  }

  /** The layer with {@code copy} in place of the table; empty if nothing is left of it. */
  Optional<Layer> layerWith(Optional<TableFile> copy) {
    List<TableFile> tables = new ArrayList<>(layer.tables());
    int at = tables.indexOf(table);
    tables.remove(at);
    copy.ifPresent(file -> tables.add(at, file));
    return Layer.of(
        tables,
        layer.entry().namespaces().stream().map(this::withoutDead).toList(),
        layer.overheadBytes());
  }

  private NamespaceEntry withoutDead(NamespaceEntry entry) {
    NamespaceEntry gone = dead.get(entry.namespace());
    return gone == null ? entry : entry.plus(-gone.rows(), -gone.removed(), -gone.bytes());
  }

  private boolean slice(Visitor visitor) throws DiskException, StoreDamage {
    if (pairs.isEmpty()) {
      pairs = Optional.of(table.walkAll());
    }
    long budget = SLICE_BYTES;
    while (budget > 0) {
      Optional<TableFile.Encoded> next = pairs.get().next();
      if (next.isEmpty()) {
        pairs = Optional.empty();
        return true;
      }
      budget -= KEY_COST_BYTES + visitor.visit(next.get().key, next.get().row());
    }
    return false;
  }

  private long count(byte[] key, Optional<StoredRow> row) throws StoreDamage {
    long bytes = row.isPresent() ? TableKey.keyBytes(key) + row.get().valueBytes() : 0;
    long size = LayerEntry.sizeOf(1, bytes);
    long stayingBytes = TableWriter.mayStay(row, staying) ? row.orElseThrow().valueBytes() : 0;
    if (isDead(key, row)) {
      Namespace namespace = TableKey.namespaceOf(key);
      NamespaceEntry before =
          dead.getOrDefault(namespace, new NamespaceEntry(namespace, false, 0, 0, 0));
      int rows = row.isPresent() ? 1 : 0;
      dead.put(namespace, before.plus(rows, 1 - rows, bytes));
      deadBytes += size;
      deadStayingBytes += stayingBytes;
    } else {
      keptBytes += size;
      keptStayingBytes += stayingBytes;
      boolean isData = row.isPresent() && !row.get().row().isTombstone();
      keptDataBytes += isData && TableKey.kindOf(key) == RowKind.DATA ? size : 0;
    }
    return 0;
  }

  private boolean isDead(byte[] key, Optional<StoredRow> row) throws StoreDamage {
    Namespace namespace = TableKey.namespaceOf(key);
    long fingerprint = KeyFilter.fingerprint(key);
    for (Layer above : newer) {
      if (above.hidesBelow(namespace) || above.has(key, fingerprint)) {
        return true;
      }
    }
    if (row.isPresent()) {
      return DirectoryEntries.areIn(namespace)
          && DirectoryEntries.isStale(TableKey.kindOf(key), row.get().row(), owners);
    }
    for (Layer below : older) {
      // SAFETY needed-markers-stay: the removed key would come back from an older layer
      if (below.has(key, fingerprint)) {
        return false;
      }
    }
    return true;
  }
}
