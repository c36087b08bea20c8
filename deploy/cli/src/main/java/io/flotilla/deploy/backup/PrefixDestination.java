package io.flotilla.deploy.backup;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.cut.Cut;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.data.JsonLine;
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
  private final Shell shell;
  private final ByteString prefix;
  private final boolean acceptsEmpty;
  private final SavedBackup backup;
  private final ShardMap map;
  private final Cut before;

  PrefixDestination(
      FlotillaClient client, Shell shell, Restore.Options options, SavedBackup backup) {
    this.client = client;
    this.shell = shell;
    this.prefix = options.prefix().orElseThrow();
    this.acceptsEmpty = options.accepts(Risk.EMPTY_BACKUP);
    this.backup = backup;
    this.map = Await.end(client.admin().query(-1));
    this.before = Await.end(client.cut());
  }

  @Override
  public CompletableFuture<?> write(Collection<JsonLine.Change> changes) {
    return Destination.put(client, changes);
  }

  @Override
  public void end(long written) {
    if (written == 0 && !acceptsEmpty) {
      throw CommandFailure.of(
          Exit.NO,
          "%s: has no key with this prefix, so nothing was changed; --accept-empty deletes the"
              + " cluster's keys with the prefix",
          backup);
    }
    if (backup.manifest().lacksShards()) {
      shell.warn("no key was deleted, because the backup lacks some shards");
      return;
    }
    long deleted = 0;
    Optional<ByteString> token = Optional.of(ByteString.EMPTY);
    while (token.isPresent()) {
      Range range = Range.prefix(prefix).keysOnly().after(token.get()).pageSize(PAGE_ROWS);
      ScanPage page = ScanPage.of(Await.end(client.scan(range.request())));
      deleted += deleteOld(page.rows());
      token = page.next();
    }
    shell.say("deleted %d keys that the backup does not have", deleted);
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
    return deletions.stream().filter(Await::end).count();
  }
}
