package io.flotilla.shardkv.store;

import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.table.TableEntry;
import java.util.List;

/**
 * The manifest's entry for a layer, the output of one checkpoint or merge.
 *
 * @param tables its tables, in ascending and disjoint key ranges
 * @param namespaces the namespaces that it covers, ascending
 */
record LayerEntry(List<TableEntry> tables, List<NamespaceEntry> namespaces) {
  LayerEntry {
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
  record NamespaceEntry(
      Namespace namespace, boolean hidesBelow, long rows, long removed, long bytes) {}

  /** Bytes of its files. */
  long fileBytes() {
    return tables.stream().mapToLong(TableEntry::bytes).sum();
  }

  /** Bytes of the keys and values of its rows. */
  long rowBytes() {
    return namespaces.stream().mapToLong(NamespaceEntry::bytes).sum();
  }

  /** The same with other tables. */
  LayerEntry withTables(List<TableEntry> others) {
    return new LayerEntry(others, namespaces);
  }
}
