package io.flotilla.copies.backup;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.text.Plural;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.v1.KeyValue;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The deadlines and leases that the keys of a prefix had before its restore. A key with a lease
 * belongs to a living process, and stays as it is. A key with a sliding TTL is in use long after
 * its saved deadline, and must not be removed for it. They are read first, because the archive's
 * changes may overwrite a key several times. Any thread, once they are read.
 */
final class LiveDeadlines {
  private final Map<ByteString, Long> deadlines = new TreeMap<>(KeyOrder.UNSIGNED);
  private final Set<ByteString> leased = new TreeSet<>(KeyOrder.UNSIGNED);
  private long bytes;

  /**
   * @param keepsLeases if not, a key that stayed for its lease would soon be gone with it
   */
  void read(FlotillaClient client, CopySeams seams, Range keys, boolean keepsLeases) {
    Destination.scanKeys(
        client,
        seams,
        keys,
        rows ->
            rows.stream().filter(row -> keepsLeases || row.getLease() == 0).forEach(this::hold));
    if (!leased.isEmpty()) {
      seams.say(
          "%s alive",
          Plural.of(
              leased.size(),
              "key stays as it is, because its lease is",
              "keys stay as they are, because their leases are"));
    }
    if (bytes > LastChanges.BYTES_MAX) {
      seams.warn(
          "only "
              + (deadlines.size() + leased.size())
              + " live keys with a TTL or lease can outlast their saved deadlines; restore longer prefixes to keep more");
    }
  }

  boolean isLeased(ByteString key) {
    return leased.contains(key);
  }

  /** An expired record, with the deadline of its live key if that has one. */
  JsonLine.Change renewed(JsonLine.Change expired) {
    return new JsonLine.Change(
        expired.key(),
        expired.value(),
        deadlines.getOrDefault(expired.key(), expired.expiresAt()),
        expired.isCollection());
  }

  /** Whether the record's put makes its live key expire sooner. */
  boolean isShortenedBy(JsonLine.Change record) {
    return record.expiresAt() != 0 && record.expiresAt() < deadlines.getOrDefault(record.key(), 0L);
  }

  private void hold(KeyValue row) {
    if (row.getExpiresAtMs() != 0 && bytes <= LastChanges.BYTES_MAX) {
      bytes += row.getKey().size() + LastChanges.ENTRY_BYTES;
      if (row.getLease() == 0) {
        deadlines.put(row.getKey(), row.getExpiresAtMs());
      } else {
        leased.add(row.getKey());
      }
    }
  }
}
