package io.flotilla.shardkv.store.walk;

import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;

/**
 * Walks all entries of a namespace and kind forward, for a merge. Unlike a {@link LayerWalk}, it
 * makes no objects for an entry unless it is asked for the row. Not thread-safe.
 */
public interface EntryWalk {
  /**
   * Shows the next entry in {@code view}. Returns false at the end, and must not be called again.
   */
  boolean next(EntryView view) throws StoreDamage;

  /** A copy of the current row; empty if the key is marked as removed. */
  Optional<StoredRow> row();
}
