package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.LayerEntry.NamespaceEntry;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.TableFile;
import io.flotilla.shardkv.store.table.TableKey;
import io.flotilla.shardkv.store.walk.LayerWalk;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** One immutable layer of a checkpoint: sorted tables with the entries of some keys. Any loop. */
final class Layer {
  /** A long walk reads several pairs at a time, because each mapped read calls into the JVM. */
  private static final int AHEAD_PAIRS_MAX = 16;

  private final LayerEntry entry;
  private final List<TableFile> tables;
  private final TreeSet<Namespace> hidden = new TreeSet<>();
  private volatile long overheadBytes;

  Layer(LayerEntry entry, List<TableFile> tables) {
    this.entry = entry;
    this.tables = List.copyOf(tables);
    entry.namespaces().stream()
        .filter(NamespaceEntry::hidesBelow)
        .forEach(each -> hidden.add(each.namespace()));
  }

  /** A new layer; empty if it has no content. */
  static Optional<Layer> of(
      List<TableFile> tables, List<NamespaceEntry> namespaces, long overheadBytes) {
    List<NamespaceEntry> telling =
        namespaces.stream()
            .filter(entry -> entry.hidesBelow() || entry.rows() + entry.removed() > 0)
            .toList();
    if (telling.isEmpty()) {
      return Optional.empty();
    }
    Layer layer =
        new Layer(new LayerEntry(tables.stream().map(TableFile::entry).toList(), telling), tables);
    layer.measured(overheadBytes);
    return Optional.of(layer);
  }

  /**
   * The {@link MergeRules#size} of the entries that are not live data of clients, and that a sweep
   * would still keep. It is not stored, so it is 0 after a start until a sweep has measured it.
   */
  long overheadBytes() {
    return overheadBytes;
  }

  void measured(long bytes) {
    overheadBytes = bytes;
  }

  LayerEntry entry() {
    return entry;
  }

  List<TableFile> tables() {
    return tables;
  }

  /** Whether this layer hides the namespace in older layers. */
  boolean hidesBelow(Namespace namespace) {
    return !hidden.isEmpty() && hidden.contains(namespace);
  }

  /** The only table that can have a key. */
  Optional<TableFile> tableFor(byte[] tableKey) {
    int table = tableOf(tableKey);
    return table < 0 ? Optional.empty() : Optional.of(tables.get(table));
  }

  /** Whether the layer may have the key. Reads no files. */
  boolean mayContain(byte[] tableKey, long fingerprint) {
    int table = tableOf(tableKey);
    return table >= 0 && tables.get(table).mayContain(fingerprint);
  }

  /** Whether the layer has a row or a removal marker for the key. */
  boolean has(byte[] tableKey, long fingerprint) throws StoreDamage {
    int table = tableOf(tableKey);
    return table >= 0 && tables.get(table).find(tableKey, fingerprint).isPresent();
  }

  /** Walks the entries of a namespace and kind, from a {@link Direction#start}. */
  LayerWalk walk(Namespace namespace, RowKind kind, ByteString start, Direction direction) {
    byte[] at = TableKey.of(namespace, kind, start);
    byte[] end = TableKey.endOf(namespace, kind);
    if (direction == Direction.FORWARD) {
      return new TableWalk(Math.max(0, tableOf(at)), at, end, true);
    }
    byte[] to = start.isEmpty() ? end : at;
    return new TableWalk(tableOf(to), TableKey.of(namespace, kind, ByteString.EMPTY), to, false);
  }

  /** The last table whose first key is not above {@code key}; -1 if there is none. */
  private int tableOf(byte[] key) {
    int low = 0;
    int high = tables.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(tables.get(middle).firstKey(), key) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /** Walks the layer's tables in order. */
  private final class TableWalk implements LayerWalk {
    private final byte[] from;
    private final byte[] to;
    private final boolean isForward;
    private int table;
    private Optional<Iterator<Map.Entry<byte[], byte[]>>> pairs = Optional.empty();
    private List<Map.Entry<byte[], byte[]>> ahead = List.of();
    private int taken;
    private ByteString key = ByteString.EMPTY;
    private Optional<StoredRow> row = Optional.empty();

    TableWalk(int table, byte[] from, byte[] to, boolean isForward) {
      this.isForward = isForward;
      this.table = table;
      this.from = from;
      this.to = to;
    }

    @Override
    public boolean atEnd() {
      return table < 0 || table >= tables.size();
    }

    @Override
    public ByteString key() {
      return key;
    }

    @Override
    public Optional<StoredRow> row() {
      return row;
    }

    @Override
    public void advance() throws StoreDamage {
      while (!atEnd()) {
        TableFile file = tables.get(table);
        if (pairs.isEmpty()) {
          pairs = Optional.of(isForward ? file.walk(from, to) : file.walkBack(from, to));
        }
        if (taken == ahead.size()) {
          ahead = file.next(pairs.get(), isForward ? Math.min(taken + 1, AHEAD_PAIRS_MAX) : 1);
          taken = 0;
        }
        if (!ahead.isEmpty()) {
          Map.Entry<byte[], byte[]> pair = ahead.get(taken++);
          key = TableKey.keyOf(pair.getKey());
          row = file.row(pair.getKey(), pair.getValue());
          return;
        }
        pairs = Optional.empty();
        if (isForward) {
          table = Arrays.compareUnsigned(file.firstKey(), to) >= 0 ? tables.size() : table + 1;
        } else {
          table = Arrays.compareUnsigned(file.firstKey(), from) <= 0 ? -1 : table - 1;
        }
      }
    }
  }
}
