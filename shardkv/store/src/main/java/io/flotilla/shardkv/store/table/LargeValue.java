package io.flotilla.shardkv.store.table;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.check.Crc;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.Optional;

/**
 * A value in a values file, which is verified when it is read. Any loop.
 *
 * @param isPacked whether it has the form of {@link Compression}, as in every table with blocks
 */
record LargeValue(FileEntry entry, MappedFile file, TableRecord.Place place, boolean isPacked)
    implements StoredRow.FiledValue {
  static Optional<LargeValue> of(Optional<StoredRow> row) {
    return row.flatMap(StoredRow::elsewhere).map(LargeValue.class::cast);
  }

  @Override
  public int length() {
    return place.length();
  }

  @Override
  public ByteString read() throws StoreDamage {
    byte[] stored = file.copy(place.offset(), place.storedBytes());
    // SAFETY large-value-is-verified: the checksum of its block covers only its place
    if (Crc.of(stored) != place.crc()) {
      throw file.damage("checksum of a value");
    }
    if (!isPacked) {
      return UnsafeByteOperations.unsafeWrap(stored);
    }
    return Compression.unpackValue(stored, length())
        .orElseThrow(() -> file.damage("a value has a wrong length"));
  }
}
