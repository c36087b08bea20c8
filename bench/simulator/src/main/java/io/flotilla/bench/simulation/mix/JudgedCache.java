package io.flotilla.bench.simulation.mix;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.bench.simulation.model.Ledger.Change;
import io.flotilla.bench.simulation.model.Receipts;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.coordination.PrefixCache;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A cache of the mixed keys. No key goes back in it, and in the end it equals the ledger. */
final class JudgedCache {
  private static final ByteString PREFIX = ByteString.copyFromUtf8(Receipts.KEYS);
  private static final long RETRY_NANOS = 200_000_000;

  private final Run run;
  private final FlotillaClient client;

  /** The version of the last value that each key has had in the cache. */
  private final Map<ByteString, Long> newest = new TreeMap<>(KeyOrder.UNSIGNED);

  private Optional<PrefixCache> cache = Optional.empty();

  JudgedCache(Run run) {
    this.run = run;
    this.client = run.cluster.client("cache", Duration.ofSeconds(2));
    open();
  }

  static List<Change> changesOf(Run run, ByteString key) {
    return run.applied.ledger().of(KeySlot.shard(key, run.cluster.config().shards())).stream()
        .filter(change -> change.key().equals(key))
        .toList();
  }

  boolean isFresh() {
    Map<ByteString, VersionedValue> rows = new TreeMap<>(KeyOrder.UNSIGNED);
    for (int shard = 0; shard < run.cluster.config().shards(); shard++) {
      for (Change change : run.applied.ledger().of(shard)) {
        if (change.key().startsWith(PREFIX) && !change.isOfLock()) {
          rows.remove(change.key());
          change
              .row()
              .ifPresent(
                  row -> rows.put(change.key(), new VersionedValue(row.value(), change.version())));
        }
      }
    }
    return cache.filter(opened -> rows.equals(opened.rows())).isPresent();
  }

  private void open() {
    run.then(
        client.coordination().cache(PREFIX),
        opened -> {
          cache = opened;
          opened.ifPresentOrElse(
              it -> it.onChange(key -> run.simulation.at(0, "cache changes", () -> judge(it, key))),
              () -> run.simulation.at(RETRY_NANOS, "cache", this::open));
        });
  }

  private void judge(PrefixCache opened, ByteString key) {
    Optional.ofNullable(opened.rows().get(key))
        .ifPresent(
            row ->
                Check.that(
                    newest.merge(key, row.version(), Math::max) == row.version(),
                    "caches: %s has gone back to version %d",
                    key.toStringUtf8(),
                    row.version()));
    run.reached("change cached", 1);
  }
}
