package io.flotilla.shardkv.store.checkpoint;

import io.flotilla.shardkv.store.row.DirectoryEntries;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.table.TableEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The manifest's entry for a layer, the output of one checkpoint or merge.
 *
 * @param tables its tables, in ascending and disjoint key ranges
 * @param namespaces the namespaces that it covers, ascending
 */
public record LayerEntry(List<TableEntry> tables, List<NamespaceEntry> namespaces) {
  /** What a table takes for an entry, beside its key and value. */
  private static final int ENTRY_BYTES = 32;

  public LayerEntry {
    tables = List.copyOf(tables);
    namespaces = List.copyOf(namespaces);
  }

  /**
   * A layer's summary of a namespace.
   *
   * @param hidesBelow whether the namespace was dropped, so that older layers are ignored
   * @param rows rows in the layer
   * @param removed keys marked as removed
   * @param bytes bytes of the keys and values of its rows
   */
  public record NamespaceEntry(
      Namespace namespace, boolean hidesBelow, long rows, long removed, long bytes) {
    /** Its rows and its markers of removed keys. */
    public long entries() {
      return rows + removed;
    }

    /** The estimated size of those. */
    public long size() {
      return sizeOf(entries(), bytes);
    }

    public NamespaceEntry plus(long moreRows, long moreRemoved, long moreBytes) {
      return new NamespaceEntry(
          namespace, hidesBelow, rows + moreRows, removed + moreRemoved, bytes + moreBytes);
    }
  }

  /** The namespace entries of layers, except those that a newer layer has dropped. */
  public static List<NamespaceEntry> visible(List<LayerEntry> newestFirst) {
    List<NamespaceEntry> visible = new ArrayList<>();
    TreeSet<Namespace> hidden = new TreeSet<>();
    for (LayerEntry layer : newestFirst) {
      layer.namespaces().stream()
          .filter(entry -> !hidden.contains(entry.namespace()))
          .forEach(visible::add);
      layer.namespaces().stream()
          .filter(NamespaceEntry::hidesBelow)
          .forEach(entry -> hidden.add(entry.namespace()));
    }
    return visible;
  }

  /** The namespaces of shards that may have rows in these layers. */
  public static NavigableSet<Namespace> owners(List<LayerEntry> newestFirst) {
    return visible(newestFirst).stream()
        .filter(entry -> entry.rows() > 0 && !DirectoryEntries.areIn(entry.namespace()))
        .map(NamespaceEntry::namespace)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Bytes of the keys and values of its rows. */
  public long rowBytes() {
    return namespaces.stream().mapToLong(NamespaceEntry::bytes).sum();
  }

  /** Its rows and its markers of removed keys. */
  long entries() {
    return namespaces.stream().mapToLong(NamespaceEntry::entries).sum();
  }

  /** The estimated size of its entries. */
  public long size() {
    return sizeOf(entries(), rowBytes());
  }

  /** The estimated size in tables of entries whose keys and values have {@code bytes} in all. */
  public static long sizeOf(long entries, long bytes) {
    return entries * ENTRY_BYTES + bytes;
  }
}
