package io.flotilla.client.admin;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/**
 * Rows of one shard in a {@link GroupBackup}, by ascending key, without the values of old rows.
 *
 * @param rows never empty if there are more
 * @param hasMore whether rows follow the last of these
 * @param version the shard's modification counter
 */
public record ChangePage(List<Row> rows, boolean hasMore, long version) {
  /**
   * A key with its value, or with the value's {@link ChangePage#fingerprint} if the row is old.
   *
   * @param expiresAtMillis when the key or its lease is due, since 1970; 0 for never
   * @param isCollection whether it is the head or a page of a collection
   */
  public record Row(
      ByteString key,
      Optional<ByteString> value,
      long fingerprint,
      long expiresAtMillis,
      boolean isCollection) {
    /** The row of a string. */
    public Row(ByteString key, Optional<ByteString> value, long fingerprint, long expiresAtMillis) {
      this(key, value, fingerprint, expiresAtMillis, false);
    }

    /** A row that does not expire. */
    public Row(ByteString key, Optional<ByteString> value, long fingerprint) {
      this(key, value, fingerprint, 0);
    }

    /** Whether the row holds {@code expected}. */
    public boolean hasValue(ByteString expected) {
      return value.isPresent()
          ? value.get().equals(expected)
          : fingerprint == ChangePage.fingerprint(expected);
    }
  }

  public ChangePage {
    rows = List.copyOf(rows);
  }

  /** The FarmHash Fingerprint64 of a value. */
  public static long fingerprint(ByteString value) {
    return Hashing.farmHashFingerprint64().hashBytes(value.toByteArray()).asLong();
  }
}
