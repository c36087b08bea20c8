package io.flotilla.copies.backup;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.cut.Cut;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.line.JsonLine;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One prefix of a running cluster. The records are written first, so no key of the backup is ever
 * absent. A key that still has a version from before the restore is not in the backup, and is
 * deleted at the end.
 */
final class PrefixDestination implements Destination {
  private static final int PAGE_ROWS = 1_000;

  private final FlotillaClient client;
  private final CopySeams seams;
  private final ByteString prefix;
  private final boolean acceptsEmpty;
  private final SavedBackup backup;
  private final ShardMap map;
  private final Cut before;

  PrefixDestination(
      FlotillaClient client, CopySeams seams, Restore.Options options, SavedBackup backup) {
    this.client = client;
    this.seams = seams;
    this.prefix = options.prefix().orElseThrow();
    this.acceptsEmpty = options.accepts(Risk.EMPTY_BACKUP);
    this.backup = backup;
    this.map = seams.await(client.admin().query(-1));
    this.before = seams.await(client.cut());
  }

  @Override
  public CompletableFuture<?> write(Collection<JsonLine.Change> changes) {
    return Destination.put(client, changes);
  }

  @Override
  public void end(long written) {
    if (written == 0 && !acceptsEmpty) {
      throw CopyFailure.refused(
          "%s: has no key with this prefix, so nothing was changed; --accept-empty deletes the"
              + " cluster's keys with the prefix",
          backup);
    }
    if (backup.manifest().lacksShards()) {
      seams.warn("no key was deleted, because the backup lacks some shards");
      return;
    }
    long deleted = 0;
    Optional<ByteString> token = Optional.of(ByteString.EMPTY);
    while (token.isPresent()) {
      Range range = Range.prefix(prefix).keysOnly().after(token.get()).pageSize(PAGE_ROWS);
      ScanPage page = ScanPage.of(seams.await(client.scan(range.request())));
      // SAFETY restored-prefixes-are-exact: the keys that the backup does not have must go
      deleted += deleteOld(page.rows());
      token = page.next();
    }
    seams.say("deleted %d keys that the backup does not have", deleted);
  }

  @Override
  public String unfinished() {
    return "the prefix may be restored in part, so repeat the command";
  }

  private long deleteOld(List<ScanPage.Row> rows) {
    List<CompletableFuture<Boolean>> deletions =
        rows.stream()
            .filter(row -> row.value().version() <= before.position(map.shardOf(row.key())))
            .map(row -> client.deleteIfVersion(row.key(), row.value().version()))
            .toList();
    return deletions.stream().filter(seams::await).count();
  }
}
