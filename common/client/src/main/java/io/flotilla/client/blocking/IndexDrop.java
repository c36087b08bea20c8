package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import java.util.Optional;

/**
 * One call of {@link Table#drop}. It needs no index function, and no free space.
 *
 * <p>Each delete compares that the index is still gone. A range delete cannot, so a process that
 * woke up late would empty an index that was added again.
 */
record IndexDrop<K, V>(Table<K, V> table, String name) {
  /** The entries of one transaction. */
  private static final int STEP_ENTRIES = 256;

  /** Whether the table had the index. */
  boolean run() {
    boolean wasStored = undefine();
    try {
      deleteEntries();
    } catch (FlotillaException failure) {
      throw new FlotillaException(
          failure.code(),
          "the index '"
              + name
              + "' is dropped, but some entries are left; drop it again: "
              + FlotillaException.reasonOf(failure),
          failure);
    }
    return wasStored;
  }

  /**
   * A writer of 0.10.0 creates an absent copy from the first without comparing that one. Only
   * setting all copies stops it, so the absent ones stay absent only on a full disk.
   */
  private boolean undefine() {
    try {
      return table.inRun(tx -> {
        Optional<TableDefinition> rest = withoutIndex(tx);
        rest.ifPresent(tx::define);
        return rest.isPresent();
      });
    } catch (FlotillaException failure) {
      if (failure.code() != Code.NO_SPACE) {
        throw failure;
      }
      return table.inRun(tx -> {
        Optional<ByteString> rest = withoutIndex(tx).map(TableDefinition::bytes);
        if (rest.isPresent()) {
          tx.source
              .getAll(tx.layout.keys.copies())
              .keySet()
              .forEach(copy -> tx.scope.put(copy, rest.get()));
        }
        return rest.isPresent();
      });
    }
  }

  /** Deletes the index's progress, and returns the next definition if the table has the index. */
  private Optional<TableDefinition> withoutIndex(TableTx<K, V> tx) {
    tx.scope.delete(tx.layout.keys.progress(name));
    return tx.definition().filter(all -> all.find(name).isPresent()).map(all -> all.without(name));
  }

  private void deleteEntries() {
    Range all = Range.prefix(table.layout.keys.entries(name)).keysOnly().pageSize(STEP_ENTRIES);
    for (Optional<Range> rest = Optional.of(all); rest.isPresent(); ) {
      ScanPage page = table.source.scan(rest.get());
      boolean goesOn = !page.rows().isEmpty() && table.inRun(tx -> deleteIfDropped(tx, page));
      rest = goesOn ? page.next().map(all::after) : Optional.empty();
    }
  }

  private boolean deleteIfDropped(TableTx<K, V> tx, ScanPage entries) {
    boolean isDropped = tx.definition().flatMap(all -> all.find(name)).isEmpty();
    if (isDropped) {
      entries.rows().forEach(entry -> tx.scope.delete(entry.key()));
    }
    return isDropped;
  }
}
