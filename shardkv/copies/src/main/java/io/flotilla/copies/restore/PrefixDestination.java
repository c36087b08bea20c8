package io.flotilla.copies.restore;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Plural;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.client.cut.Cut;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.LiveWriter;
import io.flotilla.copies.WriteVersions;
import io.flotilla.copies.backup.SavedBackup;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.v1.KeyValue;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One prefix of a running cluster. The records are written first, so no key of the backup is ever
 * absent. A key that was last written before the restore is not in the backup, and is deleted at
 * the end, unless it has a lease.
 */
final class PrefixDestination implements Destination {
  private final FlotillaClient client;
  private final CopySeams seams;
  private final Range keys;
  private final SavedBackup backup;
  private final LiveWriter writer;
  private final BrokenCollectionFilter collections;
  private final ShardMap map;
  private final Cut before;
  private long deleted;

  /** Whether a key has changed between its scan and its deletion, which may have been a rewrite. */
  private boolean hasMissed;

  PrefixDestination(
      FlotillaClient client,
      CopySeams seams,
      LiveWriter writer,
      Restore.Options options,
      SavedBackup backup,
      BrokenCollectionFilter collections) {
    this.collections = collections;
    this.writer = writer;
    this.client = client;
    this.seams = seams;
    this.keys = options.target();
    this.backup = backup;
    this.map = seams.await(client.admin().query(-1));
    this.before = seams.await(client.cut());
  }

  @Override
  public boolean replacesLiveKeys() {
    return true;
  }

  @Override
  public CompletableFuture<?> write(Collection<JsonLine.Change> changes) {
    return writer.write(changes);
  }

  @Override
  public void end() {
    seams.await(writer.finish());
    if (backup.manifest().lacksShards()) {
      seams.warn("no key was deleted, because the backup lacks some shards");
      return;
    }
    do {
      hasMissed = false;
      // SAFETY restored-prefixes-are-exact: the keys that the backup does not have must go
      Destination.scanKeys(client, seams, keys, this::deleteOld);
    } while (hasMissed);
    seams.say("deleted %s that the backup does not have", Plural.of(deleted, "key"));
  }

  @Override
  public long touched(long records) {
    return records + deleted;
  }

  @Override
  public String unfinished() {
    return "the prefix may be restored in part, so run the command again";
  }

  private void deleteOld(List<KeyValue> rows) {
    List<CompletableFuture<Boolean>> deletions =
        rows.stream()
            .filter(row -> row.getLease() == 0 && !collections.isLeftOut(row.getKey()))
            .filter(
                row ->
                    WriteVersions.writtenVersion(row) <= before.position(map.shardOf(row.getKey())))
            .map(writer::deleteIfUnchanged)
            .toList();
    long done = deletions.stream().filter(seams::await).count();
    deleted += done;
    hasMissed |= done < deletions.size();
  }
}
