package io.flotilla.deploy.data.imports;

import io.flotilla.base.shard.PageKey;
import io.flotilla.base.text.Plural;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.handoff.BusyRepeats;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.GetRequest;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.Operation;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Notices the live keys that would outlast their records, such as sessions that have been renewed
 * since an export. It keeps their deadlines, or warns. A key with a lease lives as long as its
 * owner, which no deadline can express, so it is kept whole. Any thread.
 */
final class LaterDeadlines {
  private final FlotillaClient client;
  private final boolean areKept;
  private final BusyRepeats repeats = new BusyRepeats();
  private final AtomicLong found = new AtomicLong();
  private final AtomicLong leased = new AtomicLong();

  LaterDeadlines(FlotillaClient client, boolean areKept) {
    this.client = client;
    this.areKept = areKept;
  }

  /** The record as it is to be written, if at all. Only one with a deadline needs a read. */
  CompletableFuture<Optional<JsonLine.Change>> adjust(JsonLine.Change record) {
    if (record.expiresAt() == 0 || PageKey.is(record.key())) {
      return CompletableFuture.completedFuture(Optional.of(record));
    }
    GetRequest get = GetRequest.newBuilder().setKey(record.key()).setOmitValue(true).build();
    return repeats
        .call(() ->
            client.call(
                record.key(), () -> Operation.newBuilder().setGet(get), live -> live.getGet()))
        .thenApply(live -> adjusted(record, live));
  }

  private Optional<JsonLine.Change> adjusted(JsonLine.Change record, GetResponse live) {
    long deadline = live.getExpiresAtMs();
    boolean isLeased = live.getLease() != 0;
    if (!live.getFound() || (!isLeased && deadline != 0 && deadline <= record.expiresAt())) {
      return Optional.of(record);
    }
    found.incrementAndGet();
    if (!areKept) {
      return Optional.of(record);
    }
    // The pages of a large collection are written whatever becomes of its head.
    if (isLeased && record.pagesId() == 0) {
      leased.incrementAndGet();
      return Optional.empty();
    }
    return Optional.of(
        new JsonLine.Change(record.key(), record.value(), deadline, record.isCollection()));
  }

  /** How many records were left out for the leases of their keys. */
  long leftOut() {
    return leased.get();
  }

  void report(Shell shell) {
    if (leftOut() > 0) {
      shell.say(
          "%s alive",
          Plural.of(
              leftOut(),
              "key stays as it is, because its lease is",
              "keys stay as they are, because their leases are"));
    }
    if (!areKept && found.get() > 0) {
      shell.warn(
          "the file makes "
              + Plural.of(found.get(), "live key")
              + " expire sooner, which may undo a renewal; --keep-later-deadlines prevents that");
    }
  }
}
