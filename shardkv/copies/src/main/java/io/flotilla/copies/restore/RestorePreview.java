package io.flotilla.copies.restore;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import com.google.common.util.concurrent.AtomicLongMap;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.PageKey;
import io.flotilla.base.text.Plural;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.handoff.Futures;
import io.flotilla.copies.ClusterClock;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.KeyScan;
import io.flotilla.copies.LiveWriter;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.tables.TableChanges;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.KeyValue;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Takes the place of a restore's destination, and only reads what the restore would change. */
public final class RestorePreview implements Destination {
  /** A small filter errs far more often than it is built to. */
  private static final long FILTER_KEYS_MIN = 100_000;

  /** The chance to overlook a deletion. For that, the filter needs 7 bytes a key. */
  private static final double FILTER_ERROR = 1e-12;

  private final FlotillaClient client;
  private final CopySeams seams;
  private final ClusterClock clock;
  private final LiveWriter writer;
  private final BrokenCollectionFilter collections;
  private final TableChanges tables;
  private final Restore.Options options;
  private final BiConsumer<Effect, ByteString> listener;
  private final AtomicLongMap<Effect> counts = AtomicLongMap.create();
  private final KeptCollections kept = new KeptCollections();

  /** The cluster's keys that the backup has too. It is present if the others would be deleted. */
  private final Optional<BloomFilter<byte[]>> shared;

  /** What a restore does to one key of the cluster. */
  public enum Effect {
    ADD,
    /** The key gets another value or another deadline. */
    CHANGE,
    DELETE,
    NONE
  }

  private record Compared(ByteString key, boolean exists, Effect effect) {}

  RestorePreview(
      FlotillaClient client,
      CopySeams seams,
      ClusterClock clock,
      LiveWriter writer,
      SelectedRecords records,
      TableChanges tables,
      BiConsumer<Effect, ByteString> listener) {
    this.client = client;
    this.seams = seams;
    this.clock = clock;
    this.writer = writer;
    this.options = records.options();
    this.collections = records.collections();
    this.tables = tables;
    this.listener = listener;
    boolean deletes =
        options.mode() == Restore.Mode.REPLACE && !records.backup().manifest().lacksShards();
    this.shared = deletes ? Optional.of(newFilter()) : Optional.empty();
  }

  /** It reports on the caller's thread, because the listener may block. */
  @Override
  public CompletableFuture<?> write(Collection<JsonLine.Change> changes) {
    CompletableFuture<List<Compared>> all =
        Futures.all(
            changes.stream().filter(each -> !PageKey.is(each.key())).map(this::compare).toList());
    for (Compared one : seams.await(all)) {
      if (one.exists()) {
        shared.ifPresent(keys -> keys.put(one.key().toByteArray()));
      }
      report(one.effect(), one.key());
    }
    return all;
  }

  @Override
  public void complete() {
    if (shared.isPresent()) {
      new KeyScan(client, seams).forEachPage(options.target(), this::reportUnshared);
    }
    seams.say(
        "the restore would add %s, change %d and delete %d; nothing was changed",
        Plural.of(counts.get(Effect.ADD), "key"),
        counts.get(Effect.CHANGE),
        counts.get(Effect.DELETE));
    kept.report(client, seams, options.into());
  }

  @Override
  public String unfinished() {
    return "the list is incomplete, and nothing was changed";
  }

  private BloomFilter<byte[]> newFilter() {
    long keys = seams.await(client.count(options.target()));
    return BloomFilter.create(Funnels.byteArrayFunnel(), FILTER_KEYS_MIN + keys, FILTER_ERROR);
  }

  private CompletableFuture<Compared> compare(JsonLine.Change change) {
    boolean isAlive = clock.isAlive(change);
    return writer
        .read(change.key())
        .thenApply(
            live -> new Compared(change.key(), live.getFound(), effectOf(change, isAlive, live)));
  }

  private Effect effectOf(JsonLine.Change change, boolean isAlive, GetResponse live) {
    if (!live.getFound()) {
      return isAlive ? Effect.ADD : Effect.NONE;
    }
    if (options.mode() == Restore.Mode.ONLY_MISSING) {
      if (isAlive) {
        kept.compare(change, live);
      }
      return Effect.NONE;
    }
    if (!isAlive) {
      return Effect.DELETE;
    }
    return change.isStateOf(live) && live.getLease() == 0 ? Effect.NONE : Effect.CHANGE;
  }

  private void reportUnshared(List<KeyValue> rows) {
    for (KeyValue row : rows) {
      if (SurplusKeys.mayGo(row, options, collections)
          && !tables.defines(row.getKey())
          && !shared.orElseThrow().mightContain(row.getKey().toByteArray())) {
        report(Effect.DELETE, row.getKey());
      }
    }
  }

  private void report(Effect effect, ByteString key) {
    if (effect != Effect.NONE) {
      counts.incrementAndGet(effect);
      listener.accept(effect, key);
    }
  }
}
