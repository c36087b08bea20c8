package io.flotilla.copies.restore;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.cut.Cut;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.LiveWriter;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.v1.KeyValue;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One prefix of a running cluster. The records are written first, so no key of the backup is ever
 * absent, and the {@link SurplusKeys} are deleted at the end.
 */
final class PrefixDestination implements Destination {
  private final CopySeams seams;
  private final LiveWriter writer;
  private final SurplusKeys surplus;
  private final ShardMap map;
  private final Cut before;

  PrefixDestination(
      FlotillaClient client, CopySeams seams, LiveWriter writer, SurplusKeys surplus) {
    this.seams = seams;
    this.writer = writer;
    this.surplus = surplus;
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
  public void complete() {
    seams.await(writer.finish());
    surplus.delete(key -> before.position(map.shardOf(key)), this::delete);
  }

  @Override
  public long touched(long records) {
    return records + surplus.deleted();
  }

  @Override
  public String unfinished() {
    return "the prefix may be restored in part, so run the command again";
  }

  private long delete(List<KeyValue> rows) {
    List<CompletableFuture<Boolean>> deletions =
        rows.stream().map(writer::deleteIfUnchanged).toList();
    return deletions.stream().filter(seams::await).count();
  }
}
