package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import java.util.Optional;

/**
 * A row found by a walk. A large value is read only on demand.
 *
 * @param row without its value if that is elsewhere
 * @param elsewhere the location of a large value
 */
record StoredRow(Row row, Optional<FiledValue> elsewhere) {
  /** A byte range in a table's values file. */
  record FiledValue(TableFile table, TableRecord.LargeValue place) {}

  static StoredRow inMemory(Row row) {
    return new StoredRow(row, Optional.empty());
  }

  int valueBytes() {
    return elsewhere.map(value -> value.place().length()).orElse(row.value().size());
  }

  /** With its value, which may have to be read. */
  Row whole() throws StoreDamage {
    if (elsewhere.isEmpty()) {
      return row;
    }
    ByteString value = elsewhere.get().table().fetch(elsewhere.get().place());
    return Row.of(value, row.counter());
  }
}
