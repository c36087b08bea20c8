package io.flotilla.shardkv.store.checkpoint;

import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.table.TableEntry;
import java.util.List;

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
    public NamespaceEntry plus(long moreRows, long moreRemoved, long moreBytes) {
      return new NamespaceEntry(
          namespace, hidesBelow, rows + moreRows, removed + moreRemoved, bytes + moreBytes);
    }
  }

  /** Bytes of the keys and values of its rows. */
  public long rowBytes() {
    return namespaces.stream().mapToLong(NamespaceEntry::bytes).sum();
  }

  /** Its rows and its markers of removed keys. */
  long entries() {
    return namespaces.stream().mapToLong(entry -> entry.rows() + entry.removed()).sum();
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
