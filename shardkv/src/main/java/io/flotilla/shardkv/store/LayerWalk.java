package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import java.util.Optional;

/** Iterates over a layer's entries by ascending key. Starts before the first key. */
interface LayerWalk {
  boolean atEnd();

  ByteString key();

  /** The row of the key; empty if the key is marked as removed. */
  Optional<StoredRow> row();

  /** The current entry, including a large value; never unknown. */
  default Slot slot() throws StoreDamage {
    Optional<StoredRow> row = row();
    return row.isPresent() ? Slot.of(row.get().whole()) : Slot.REMOVED;
  }

  void advance() throws StoreDamage;
}
