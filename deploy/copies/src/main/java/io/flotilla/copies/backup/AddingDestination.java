package io.flotilla.copies.backup;

import io.flotilla.base.shard.PageKey;
import io.flotilla.base.text.Plural;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.handoff.BusyRepeats;
import io.flotilla.client.handoff.Futures;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.LiveWriter;
import io.flotilla.copies.line.JsonLine;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** A running cluster that keeps its keys: the records fill a new prefix, or the gaps in one. */
final class AddingDestination implements Destination {
  private final FlotillaClient client;
  private final CopySeams seams;
  private final LiveWriter writer;
  private final boolean isOnlyMissing;
  private final boolean overwrites;
  private final AtomicLong added = new AtomicLong();
  private final KeptCollections kept = new KeptCollections();
  private final BusyRepeats repeats = new BusyRepeats();

  AddingDestination(
      FlotillaClient client, CopySeams seams, LiveWriter writer, Restore.Options options) {
    this.writer = writer;
    this.client = client;
    this.seams = seams;
    this.isOnlyMissing = options.mode() == Restore.Mode.ONLY_MISSING;
    this.overwrites = !isOnlyMissing && options.accepts(Risk.OVERWRITE);
    Range first = Range.prefix(options.into()).keysOnly().pageSize(1);
    if (!isOnlyMissing
        && !options.accepts(Risk.OVERWRITE)
        && !seams.await(client.scan(first)).rows().isEmpty()) {
      throw CopyFailure.refused(
          "the cluster has keys that start with --into-prefix; choose another, or add --overwrite");
    }
  }

  @Override
  public boolean replacesLiveKeys() {
    return overwrites;
  }

  @Override
  public CompletableFuture<?> write(Collection<JsonLine.Change> changes) {
    if (!isOnlyMissing) {
      return writer.write(changes);
    }
    return Futures.all(
        changes.stream().filter(change -> change.isAlive(seams.now())).map(this::add).toList());
  }

  @Override
  public void end() {
    added.addAndGet(seams.await(writer.finish(this::compare)));
    if (isOnlyMissing) {
      seams.say("added %s missing", Plural.of(added.get(), "key that was", "keys that were"));
      kept.report(seams);
    }
  }

  @Override
  public long touched(long records) {
    return isOnlyMissing ? added.get() : records;
  }

  @Override
  public String unfinished() {
    return isOnlyMissing
        ? "some keys may be missing still, so repeat the command"
        : "the prefix may be filled in part, so repeat the command with --overwrite";
  }

  private CompletableFuture<?> compare(JsonLine.Change head) {
    return repeats
        .call(() -> client.getResponse(head.key(), ReadLevel.LINEARIZABLE))
        .thenAccept(live -> kept.compare(head, live));
  }

  private CompletableFuture<Long> add(JsonLine.Change record) {
    if (record.isCollection()) {
      // Only the end shows whether a large collection is written.
      boolean isSmall = record.pagesId() == 0 && !PageKey.is(record.key());
      return writer
          .write(record)
          .thenCompose(
              isWritten ->
                  isSmall && !isWritten
                      ? compare(record).thenApply(any -> 0L)
                      : CompletableFuture.completedFuture(added.addAndGet(isWritten ? 1 : 0)));
    }
    return repeats.call(() -> addString(record));
  }

  private CompletableFuture<Long> addString(JsonLine.Change record) {
    PutOptions options = LiveWriter.lifetimeOf(record);
    // SAFETY missing-keys-only: a key that a client has written since must stay as it is
    options = options.ifAbsent();
    return client
        .put(record.key(), record.value().orElseThrow(), options)
        .thenApply(result -> added.addAndGet(result.stored() ? 1 : 0));
  }
}
