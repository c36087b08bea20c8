package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.AdaptiveBatchSize;
import io.flotilla.base.text.Plural;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.copies.ClusterClock;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.ProgressCounter;
import io.flotilla.copies.Records;
import io.flotilla.copies.Workers;
import io.flotilla.copies.backup.BackupIndex;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.tables.TableChanges;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Writes the selected records into a {@link Destination}, several parts of the backup at a time.
 */
final class RecordLoader {
  /** Each has one log entry under way, so most of the default groups are busy. */
  private static final int RESERVED_THREADS = 8;

  /** Each holds two batches and the buffers of its files. */
  private static final int RESERVED_THREADS_MAX = 32;

  private final FlotillaClient client;
  private final CopySeams seams;
  private final ClusterClock clock;
  private final RestorePlan plan;
  private final Destination destination;
  private final TableChanges tables;
  private final Predicate<ByteString> isWithheld;
  private final LiveDeadlines live;
  private final AtomicLong expired = new AtomicLong();
  private final AtomicLong shortened = new AtomicLong();

  /**
   * @param isWithheld whether a key is that of a receipt that must not come back
   */
  RecordLoader(
      FlotillaClient client,
      CopySeams seams,
      ClusterClock clock,
      RestorePlan plan,
      Destination destination,
      TableChanges tables,
      Predicate<ByteString> isWithheld) {
    this.client = client;
    this.seams = seams;
    this.clock = clock;
    this.plan = plan;
    this.destination = destination;
    this.tables = tables;
    this.isWithheld = isWithheld;
    this.live = new LiveDeadlines(client, seams, LatestChanges.BYTES_MAX);
  }

  /** Comes first where the records replace keys that clients go on using. */
  void readLiveKeys(Range keys) {
    // SAFETY renewed-keys-survive-a-restore: their saved deadlines have passed long ago
    live.read(keys, /* keepsLeases= */ !plan.reserves());
  }

  /**
   * Returns how many records were written, without pages and deletes.
   *
   * @param verb says what was done with them
   */
  long load(SelectedRecords selected, String verb) throws IOException {
    Optional<RestoredParts> stored = destination.parts();
    long earlier = stored.map(RestoredParts::records).orElse(0L);
    if (earlier > 0) {
      seams.say(
          "continuing after the %s that an earlier run has restored", Plural.of(earlier, "record"));
    }
    List<List<BackupIndex.Run>> parts = selected.backup().parts();
    List<Integer> missing =
        IntStream.range(0, parts.size())
            .filter(part -> stored.isEmpty() || !stored.get().has(part))
            .boxed()
            .toList();
    ProgressCounter records = new ProgressCounter(seams, "records");
    records.expect(missing.size());
    // Where clients work, the key of an old lock would block them, or replace a holder's key.
    boolean withLocks = destination.isReserved();
    boolean skipsExpired = plan.expired() == RestorePlan.Expired.RENEWED_OR_LEFT_OUT;
    Workers.forEach(
        seams,
        destination.isReserved() ? reservedThreads() : Workers.THREADS,
        Workers.shuffled(missing),
        part -> {
          long count = write(selected.ofPart(parts.get(part), withLocks), skipsExpired, records);
          if (count > 0) {
            stored.ifPresent(whole -> whole.add(part, count));
          }
          records.jobDone();
        });
    // An archived change may have to remove what an earlier one, or the backup, has written.
    long archived = write(selected.ofChanges(withLocks), /* skipsExpired= */ false, records);
    records.end(verb, records.count());
    report(selected.changes().mayRepeatKeys() ? archived : 0);
    return earlier + records.count();
  }

  private void report(long repeatable) {
    if (repeatable > 0) {
      seams.say(
          "the archive gave %d of these records, so a key may be counted several times",
          repeatable);
    }
    if (expired.get() > 0) {
      seams.warn(expired + " of these records have expired, so they count as absent keys");
    }
    if (shortened.get() > 0) {
      seams.warn(
          shortened
              + " of these records have an earlier expiry time than their live keys, and so"
              + " undo renewals");
    }
  }

  /** The cluster's distance is the faster of two reads, because the first may open a connection. */
  private int reservedThreads() {
    long firstNanos = timeOfRead();
    long tripNanos = Math.min(firstNanos, timeOfRead());
    return Math.min(RESERVED_THREADS_MAX, RESERVED_THREADS * AdaptiveBatchSize.overlap(tripNanos));
  }

  private long timeOfRead() {
    long beganNanos = seams.nanoTime();
    seams.await(client.reservations().first());
    return seams.nanoTime() - beganNanos;
  }

  private long write(Records source, boolean skipsExpired, ProgressCounter records)
      throws IOException {
    BatchSender batches = new BatchSender(seams, destination, records);
    source.write(saved -> {
      if (!tables.leavesOut(saved.key()) && !isWithheld.test(saved.key())) {
        add(saved, skipsExpired, batches);
      }
    });
    return batches.finish();
  }

  private void add(JsonLine.Change saved, boolean skipsExpired, BatchSender batches) {
    // SAFETY leased-keys-survive-a-restore: their owner would go on renewing a lease without them
    if (live.isLeased(saved.key())) {
      return;
    }
    JsonLine.Change change = hasExpired(saved) ? live.renewed(saved) : saved;
    if (hasExpired(change)) {
      expired.addAndGet(change.keys());
      // Its put would delete a live key that has been made permanent since.
      if (skipsExpired) {
        return;
      }
    } else if (change.expiresAt() != saved.expiresAt()) {
      tables.noteAltered(saved.key());
    }
    if (live.isShortenedBy(change)) {
      shortened.incrementAndGet();
    }
    batches.add(change);
  }

  private boolean hasExpired(JsonLine.Change change) {
    return change.value().isPresent() && !clock.isAlive(change);
  }
}
