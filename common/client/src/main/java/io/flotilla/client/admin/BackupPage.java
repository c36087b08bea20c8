package io.flotilla.client.admin;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * Some rows of one shard in a {@link GroupBackup}, by ascending key.
 *
 * @param rows never empty if there is more
 * @param hasMore whether there are rows after the last of these
 */
public record BackupPage(List<Row> rows, boolean hasMore) {
  /** A key and its value, with the deadline and the type of a {@link ChangePage.Row}. */
  public record Row(ByteString key, ByteString value, long expiresAtMillis, boolean isCollection) {
    /** The row of a string. */
    public Row(ByteString key, ByteString value, long expiresAtMillis) {
      this(key, value, expiresAtMillis, false);
    }

    /** A row that does not expire. */
    public Row(ByteString key, ByteString value) {
      this(key, value, 0);
    }
  }

  public BackupPage {
    rows = List.copyOf(rows);
  }
}
