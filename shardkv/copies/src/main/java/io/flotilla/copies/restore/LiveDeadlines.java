package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.text.Plural;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.client.request.Requests;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.KeyScan;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.Outcome;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The deadlines and leases that the keys of a prefix had before its restore. A key with a lease
 * belongs to a living process, and stays as it is. A key with a sliding TTL is in use long after
 * its saved deadline, and must not be removed for it. They are read first, because the archive's
 * changes may overwrite a key several times. A deadline that does not fit in memory is read when it
 * is needed. Any thread, once they are read.
 */
final class LiveDeadlines {
  private final Map<ByteString, Long> deadlines = new TreeMap<>(KeyOrder.UNSIGNED);
  private final Set<ByteString> leased = new TreeSet<>(KeyOrder.UNSIGNED);
  private final FlotillaClient client;
  private final CopySeams seams;
  private final long bytesMax;
  private long deadlineBytes;
  private long leasedBytes;
  private boolean lacksDeadlines;

  LiveDeadlines(FlotillaClient client, CopySeams seams, long bytesMax) {
    this.client = client;
    this.seams = seams;
    this.bytesMax = bytesMax;
  }

  /**
   * @param keepsLeases if not, a key that stayed for its lease would soon be gone with it
   */
  void read(Range keys, boolean keepsLeases) {
    new KeyScan(client, seams)
        .forEachPage(
            keys,
            rows ->
                rows.stream()
                    .filter(row -> keepsLeases || row.getLease() == 0)
                    .forEach(this::hold));
    if (!leased.isEmpty()) {
      seams.say(
          "%s alive",
          Plural.of(
              leased.size(),
              "key stays as it is, because its lease is",
              "keys stay as they are, because their leases are"));
    }
  }

  boolean isLeased(ByteString key) {
    return leased.contains(key);
  }

  /** An expired record, with the deadline of its live key if that has one. */
  JsonLine.Change renewed(JsonLine.Change expired) {
    long deadline = deadlines.getOrDefault(expired.key(), 0L);
    if (deadline == 0 && lacksDeadlines) {
      GetResponse live =
          seams.await(
              client.call(
                  expired.key(),
                  () -> Requests.exists(expired.key()).setOfRestore(true),
                  Outcome::getGet));
      deadline = live.getLease() == 0 ? live.getExpiresAtMs() : 0;
    }
    return deadline == 0
        ? expired
        : new JsonLine.Change(expired.key(), expired.value(), deadline, expired.isCollection());
  }

  /** Whether the record's put makes its live key expire sooner. */
  boolean isShortenedBy(JsonLine.Change record) {
    return record.expiresAt() != 0 && record.expiresAt() < deadlines.getOrDefault(record.key(), 0L);
  }

  private void hold(KeyValue row) {
    long bytes = (long) row.getKey().size() + LatestChanges.ENTRY_BYTES;
    if (row.getLease() != 0) {
      leasedBytes += bytes;
      if (leasedBytes > bytesMax) {
        throw CopyFailure.refused(
            "over %d live keys have a lease, which is too many to spare; give a longer --prefix",
            leased.size());
      }
      leased.add(row.getKey());
    } else if (row.getExpiresAtMs() != 0) {
      deadlineBytes += bytes;
      lacksDeadlines = deadlineBytes > bytesMax;
      if (!lacksDeadlines) {
        deadlines.put(row.getKey(), row.getExpiresAtMs());
      }
    }
  }
}
