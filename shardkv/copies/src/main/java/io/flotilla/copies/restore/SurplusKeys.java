package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.Plural;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.blocking.TableKeys;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.KeyScan;
import io.flotilla.copies.WriteVersions;
import io.flotilla.copies.backup.SavedBackup;
import io.flotilla.v1.KeyValue;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The live keys that the backup lacks. Once all records are written, they are those that were last
 * written before the restore. One thread.
 */
final class SurplusKeys {
  private final FlotillaClient client;
  private final CopySeams seams;
  private final Restore.Options options;
  private final SavedBackup backup;
  private final BrokenCollectionFilter collections;
  private long deleted;

  /** Whether a key has changed between its scan and its deletion, which may have been a rewrite. */
  private boolean hasMissed;

  SurplusKeys(
      FlotillaClient client,
      CopySeams seams,
      Restore.Options options,
      SavedBackup backup,
      BrokenCollectionFilter collections) {
    this.client = client;
    this.seams = seams;
    this.options = options;
    this.backup = backup;
    this.collections = collections;
  }

  /**
   * Whether a key is deleted if the backup lacks it. A running process owns a key with a lease, but
   * after a rollback of all keys, it could contradict the others, as in a unique index.
   */
  static boolean mayGo(KeyValue row, Restore.Options options, BrokenCollectionFilter collections) {
    return (row.getLease() == 0 || options.replacesAll()) && !collections.isLeftOut(row.getKey());
  }

  /**
   * Deletes them all.
   *
   * @param before the position of a key's shard before the restore's first write
   * @param deleter deletes the rows that are unchanged, and counts them
   */
  void delete(ToLongFunction<ByteString> before, ToLongFunction<List<KeyValue>> deleter) {
    if (backup.manifest().lacksShards()) {
      seams.warn("no key was deleted, because the backup lacks some shards");
      return;
    }
    do {
      hasMissed = false;
      // SAFETY restored-prefixes-are-exact: the keys that the backup does not have must go
      new KeyScan(client, seams)
          .forEachPage(options.target(), rows -> deleteOld(rows, before, deleter));
    } while (hasMissed);
    seams.say("deleted %s that the backup does not have", Plural.of(deleted, "key"));
  }

  long deleted() {
    return deleted;
  }

  private void deleteOld(
      List<KeyValue> rows,
      ToLongFunction<ByteString> before,
      ToLongFunction<List<KeyValue>> deleter) {
    List<KeyValue> old =
        rows.stream()
            .filter(row -> mayGo(row, options, collections))
            .filter(row -> WriteVersions.writtenVersion(row) <= before.applyAsLong(row.getKey()))
            .toList();
    // A table without a definition has no ready index. Its entries and rows sort behind it.
    Map<Boolean, List<KeyValue>> byKind =
        old.stream().collect(Collectors.partitioningBy(row -> TableKeys.isAnyCopy(row.getKey())));
    long done = deleter.applyAsLong(byKind.getOrDefault(true, List.of()));
    done += deleter.applyAsLong(byKind.getOrDefault(false, List.of()));
    deleted += done;
    hasMissed |= done < old.size();
  }
}
