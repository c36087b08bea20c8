package io.flotilla.shardkv.store.walk;

import io.flotilla.shardkv.store.row.Row;
import java.util.Optional;

/**
 * A layer's entry for a key.
 *
 * @param row the row, if there is one
 * @param isKnown whether this entry overrides the layers below
 */
public record Slot(Optional<Row> row, boolean isKnown) {
  /** No entry: look in the layer below. */
  public static final Slot UNKNOWN = new Slot(Optional.empty(), false);

  /** The key is removed, regardless of the layers below. */
  public static final Slot REMOVED = new Slot(Optional.empty(), true);

  public static Slot of(Row row) {
    return new Slot(Optional.of(row), true);
  }
}
