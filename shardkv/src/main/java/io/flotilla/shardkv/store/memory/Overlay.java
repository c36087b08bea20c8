package io.flotilla.shardkv.store.memory;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.walk.LayerWalk;
import io.flotilla.shardkv.store.walk.Slot;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * An in-memory layer with the changes since a checkpoint. On the group's loop; see {@link RowTable}
 * for what the file loop may do with a frozen overlay.
 */
public final class Overlay {
  private static final List<RowKind> KINDS = List.of(RowKind.values());

  private final TreeMap<Namespace, Tables> namespaces = new TreeMap<>();

  /** Per row kind, the namespaces that were scanned in the previous overlay. */
  private final Map<RowKind, NavigableSet<Namespace>> walked = new EnumMap<>(RowKind.class);

  private final TableMemory memory;
  private long bytes;

  /** Caches the last lookup for each shard. Calls rarely name an old epoch. */
  private Found[] byShard = new Found[0];

  /** Empty tables, returned for unknown namespaces. */
  private final Found nothing;

  /** The tables of a namespace, by its epoch. The two that a put uses are one load away. */
  private record Found(
      long epoch, Tables tables, boolean hidesBelow, RowTable data, RowTable sessions) {
    Found(long epoch, Tables tables) {
      this(epoch, tables, tables.hidesBelow(), tables.of(RowKind.DATA), tables.of(RowKind.SESSION));
    }

    RowTable of(RowKind kind) {
      if (kind == RowKind.DATA) {
        return data;
      }
      return kind == RowKind.SESSION ? sessions : tables.of(kind);
    }
  }

  /**
   * The tables of a namespace.
   *
   * @param hidesBelow whether the namespace was dropped in this overlay
   */
  private record Tables(boolean hidesBelow, List<RowTable> byKind) {
    Tables(TableMemory memory, boolean hidesBelow, Predicate<RowKind> isWalked) {
      this(
          hidesBelow,
          KINDS.stream().map(kind -> new RowTable(memory, isWalked.test(kind))).toList());
    }

    RowTable of(RowKind kind) {
      return byKind.get(kind.code() - RowKind.DATA.code());
    }

    void absorb(Tables newer) {
      KINDS.forEach(kind -> of(kind).absorb(newer.of(kind)));
    }

    void free() {
      byKind.forEach(RowTable::free);
    }

    long rows() {
      return byKind.stream().mapToLong(RowTable::rows).sum();
    }

    long bytes() {
      return byKind.stream().mapToLong(RowTable::bytes).sum();
    }

    long liveBytes() {
      return byKind.stream().mapToLong(RowTable::liveBytes).sum();
    }
  }

  public Overlay(TableMemory memory) {
    this.memory = memory;
    this.nothing = new Found(Long.MIN_VALUE, new Tables(memory, false, kind -> false));
  }

  Slot get(Namespace namespace, RowKind kind, ByteString key) {
    Found tables = find(namespace);
    Slot slot = tables.of(kind).get(key);
    return slot.isKnown() || !tables.hidesBelow() ? slot : Slot.REMOVED;
  }

  /** Whether {@link #get} would find something. */
  boolean knows(Namespace namespace, RowKind kind, ByteString key) {
    Found tables = find(namespace);
    return tables.hidesBelow() || tables.of(kind).knows(key);
  }

  /** Those of {@code rows} for which {@link #knows} is false. */
  List<RowKey> unknown(List<RowKey> rows) {
    if (rows.isEmpty() || namespaces.isEmpty()) {
      return rows;
    }
    RowTable[] tables = new RowTable[rows.size()];
    for (int i = 0; i < tables.length; i++) {
      tables[i] = find(rows.get(i).namespace()).of(rows.get(i).kind());
    }
    List<RowKey> unknown = RowTable.unknown(tables, rows);
    unknown.removeIf(row -> find(row.namespace()).hidesBelow());
    return unknown;
  }

  void put(Namespace namespace, RowKind kind, ByteString key, Slot slot) {
    Found found = find(namespace);
    if (found.epoch() != namespace.epoch()) {
      found = enter(namespace, tables(namespace, false));
    }
    bytes += found.of(kind).put(key, slot);
  }

  void drop(Namespace namespace) {
    Tables dropped = namespaces.get(namespace);
    enter(namespace, tables(namespace, true));
    if (dropped != null) {
      dropped.free();
    }
  }

  /** The next, empty overlay. Tables scanned in this one are expected to be scanned there too. */
  Overlay next() {
    Overlay next = new Overlay(memory);
    namespaces.forEach(
        (namespace, tables) -> {
          for (RowKind kind : RowKind.values()) {
            if (tables.of(kind).isWalked()) {
              next.walked(kind).add(namespace);
            }
          }
        });
    return next;
  }

  private Tables tables(Namespace namespace, boolean hidesBelow) {
    // The expiry index is walked during apply, which must not sort a whole table.
    return new Tables(
        memory, hidesBelow, kind -> kind == RowKind.EXPIRY || walked(kind).contains(namespace));
  }

  private NavigableSet<Namespace> walked(RowKind kind) {
    return walked.computeIfAbsent(kind, any -> new TreeSet<>());
  }

  private Found find(Namespace namespace) {
    int shard = namespace.shard();
    if (shard < byShard.length && byShard[shard].epoch() == namespace.epoch()) {
      return byShard[shard];
    }
    Tables tables = namespaces.get(namespace);
    return tables == null ? nothing : remember(namespace, tables);
  }

  private Found enter(Namespace namespace, Tables tables) {
    Tables before = namespaces.put(namespace, tables);
    bytes += tables.bytes() - (before == null ? 0 : before.bytes());
    return remember(namespace, tables);
  }

  private Found remember(Namespace namespace, Tables tables) {
    int shard = namespace.shard();
    if (shard >= byShard.length) {
      int old = byShard.length;
      byShard = Arrays.copyOf(byShard, shard + 1);
      Arrays.fill(byShard, old, shard + 1, nothing);
    }
    byShard[shard] = new Found(namespace.epoch(), tables);
    return byShard[shard];
  }

  /** Whether this overlay hides the namespace in the layers below. */
  public boolean hidesBelow(Namespace namespace) {
    Tables tables = namespaces.get(namespace);
    return tables != null && tables.hidesBelow();
  }

  /** Whether it has rows of the namespace. */
  boolean hasRows(Namespace namespace) {
    Tables tables = namespaces.get(namespace);
    return tables != null && tables.rows() > 0;
  }

  /** The namespaces with changes in this overlay. */
  public NavigableSet<Namespace> namespaces() {
    return Collections.unmodifiableNavigableSet(namespaces.navigableKeySet());
  }

  /** Walks the rows from a {@link Direction#start}, skipping removed keys. */
  LayerWalk walk(Namespace namespace, RowKind kind, ByteString start, Direction direction) {
    if (kind == RowKind.SESSION && direction == Direction.FORWARD) {
      // Every put writes this table, while its scans are rare and mostly end at the first row.
      return find(namespace).tables().of(kind).walkOnce(start);
    }
    order(namespace, kind, Integer.MAX_VALUE);
    return find(namespace).tables().of(kind).walk(start, direction);
  }

  /** See {@link RowTable#order}. */
  int order(Namespace namespace, RowKind kind, int max) {
    RowTable table = find(namespace).tables().of(kind);
    long before = table.bytes();
    int looked = table.order(max);
    bytes += table.bytes() - before;
    return looked;
  }

  public LayerWalk sorted(Namespace namespace, RowKind kind) {
    Tables tables = namespaces.get(namespace);
    return (tables == null ? nothing.tables() : tables).of(kind).sorted();
  }

  /** Merges a newer overlay into this one. */
  void absorb(Overlay newer) {
    newer.namespaces.forEach(
        (namespace, tables) -> {
          if (tables.hidesBelow()) {
            enter(namespace, tables);
          } else {
            Tables known = namespaces.computeIfAbsent(namespace, any -> tables(namespace, false));
            bytes -= known.bytes();
            known.absorb(tables);
            bytes += known.bytes();
          }
        });
  }

  /** Returns the memory to the pool. No loop may use this overlay afterwards. */
  void free() {
    namespaces.values().forEach(Tables::free);
  }

  long rows() {
    return namespaces.values().stream().mapToLong(Tables::rows).sum();
  }

  /** Estimated bytes on the heap. */
  long bytes() {
    return bytes;
  }

  /** Bytes of keys and values. */
  public long liveBytes() {
    return namespaces.values().stream().mapToLong(Tables::liveBytes).sum();
  }
}
