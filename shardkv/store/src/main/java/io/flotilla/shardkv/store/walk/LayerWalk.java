package io.flotilla.shardkv.store.walk;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;

/** Iterates over a layer's entries in key order, or its reverse. Starts before the first key. */
public interface LayerWalk {
  boolean atEnd();

  ByteString key();

  /** The row of the key; empty if the key is marked as removed. */
  Optional<StoredRow> row();

  /** The current entry, including a large value; never unknown. */
  default Slot slot() throws StoreDamage {
    Optional<StoredRow> row = row();
    return row.isPresent() ? Slot.of(row.get().whole()) : Slot.REMOVED;
  }

  /** How many entries of older layers the current one overrides. */
  default int shadowed() {
    return 0;
  }

  void advance() throws StoreDamage;
}
