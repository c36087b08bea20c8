package io.flotilla.shardkv.store.checkpoint;

import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.KeyFilter;
import io.flotilla.shardkv.store.table.Lookup;
import io.flotilla.shardkv.store.table.TableFile;
import io.flotilla.shardkv.store.table.TableKey;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds a batch of rows that the directory of keys lists, with one batch of {@link Lookup}s for
 * each layer. Such rows nearly always exist, so the filters of the oldest layer would only agree,
 * and are not asked. Stateless.
 */
final class ListedRows {
  private ListedRows() {}

  /** A row on its way down the layers. */
  private static final class Wanted {
    final Namespace namespace;
    final byte[] tableKey;
    final long fingerprint;
    Optional<StoredRow> row = Optional.empty();
    boolean isDecided;

    Wanted(RowKey key) {
      this.namespace = key.namespace();
      this.tableKey = TableKey.of(key.namespace(), key.kind(), key.key());
      this.fingerprint = KeyFilter.fingerprint(tableKey);
    }
  }

  static List<Optional<StoredRow>> find(List<Layer> newestFirst, List<RowKey> keys)
      throws StoreDamage {
    List<Wanted> all = new ArrayList<>(keys.size());
    for (RowKey key : keys) {
      all.add(new Wanted(key));
    }
    for (int at = 0; at < newestFirst.size(); at++) {
      findIn(newestFirst.get(at), at == newestFirst.size() - 1, all);
    }
    List<Optional<StoredRow>> rows = new ArrayList<>(all.size());
    for (Wanted wanted : all) {
      rows.add(wanted.row);
    }
    return rows;
  }

  private static void findIn(Layer layer, boolean isOldest, List<Wanted> all) throws StoreDamage {
    List<Wanted> asked = new ArrayList<>(all.size());
    List<Lookup> lookups = new ArrayList<>(all.size());
    for (Wanted wanted : all) {
      if (!wanted.isDecided) {
        Optional<TableFile> table = layer.tableFor(wanted.tableKey);
        if (table.isPresent() && (isOldest || mayContain(table.get(), wanted))) {
          asked.add(wanted);
          lookups.add(table.get().lookup(wanted.tableKey));
        }
        wanted.isDecided = layer.hidesBelow(wanted.namespace);
      }
    }
    if (!lookups.isEmpty()) {
      Lookup.prepare(lookups);
    }
    for (int i = 0; i < lookups.size(); i++) {
      Optional<TableFile.Found> found = lookups.get(i).finish();
      // A filter may have let through a key that only an older layer has.
      if (found.isPresent()) {
        asked.get(i).row = found.get().row();
        asked.get(i).isDecided = true;
      }
    }
  }

  private static boolean mayContain(TableFile table, Wanted wanted) throws StoreDamage {
    table.loadFilter(/* isOldest= */ false);
    return table.mayContain(wanted.fingerprint);
  }
}
