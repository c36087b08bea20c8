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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Notices the live keys that would outlast their records, such as sessions that have been renewed
 * since an export. It keeps their deadlines, or warns. Any thread.
 */
final class LaterDeadlines {
  private final FlotillaClient client;
  private final boolean areKept;
  private final BusyRepeats repeats = new BusyRepeats();
  private final AtomicLong found = new AtomicLong();

  LaterDeadlines(FlotillaClient client, boolean areKept) {
    this.client = client;
    this.areKept = areKept;
  }

  /** The record as it is to be written. Only one with a deadline needs a read. */
  CompletableFuture<JsonLine.Change> adjust(JsonLine.Change record) {
    if (record.expiresAt() == 0 || PageKey.is(record.key())) {
      return CompletableFuture.completedFuture(record);
    }
    GetRequest get = GetRequest.newBuilder().setKey(record.key()).setOmitValue(true).build();
    return repeats
        .call(
            () ->
                client.call(
                    record.key(), () -> Operation.newBuilder().setGet(get), live -> live.getGet()))
        .thenApply(live -> adjusted(record, live));
  }

  private JsonLine.Change adjusted(JsonLine.Change record, GetResponse live) {
    long deadline = live.getExpiresAtMs();
    if (!live.getFound() || (deadline != 0 && deadline <= record.expiresAt())) {
      return record;
    }
    found.incrementAndGet();
    return areKept
        ? new JsonLine.Change(record.key(), record.value(), deadline, record.isCollection())
        : record;
  }

  void report(Shell shell) {
    if (!areKept && found.get() > 0) {
      shell.warn(
          "the file makes "
              + Plural.of(found.get(), "live key")
              + " expire sooner, which may undo a renewal; --keep-later-deadlines prevents that");
    }
  }
}
