package io.flotilla.copies.backup;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.ProgressCounter;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.storage.Place;
import io.flotilla.v1.UserList;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Writes a backup from shards that were saved in another way, as those of a recovery are. */
public final class PartialBackup implements Closeable {
  private final Place place;
  private final BackupWriter writer;
  private final ProgressCounter progress;

  /** The records of one shard. */
  public interface Records {
    /** Writes them by ascending key. */
    void writeTo(JsonLine.Sink sink) throws IOException;
  }

  /** Begins a backup of so many shards. */
  public PartialBackup(Place place, int shards, CopySeams seams) {
    this.place = place;
    this.writer = new BackupWriter(place, BackupWriter.PREFIX, Optional.empty(), seams);
    this.progress = new ProgressCounter(seams, "records");
    progress.expect(shards);
  }

  /** Whether a backup at {@code place} has been completed. */
  public static boolean isSealed(Place place) throws IOException {
    return Checksums.isIn(place);
  }

  /** Adds a shard, whose modification counter is {@code version}. */
  public void add(int shard, long version, Records records) throws IOException {
    writer.extend(
        shard,
        BackupIndex.Shard.EMPTY,
        run -> {
          records.writeTo(progress.counting(run));
          return version;
        });
    progress.jobDone();
  }

  /** Completes the backup, which lacks the shards {@code without} or some of their records. */
  public void seal(String cluster, ShardMap map, List<Integer> without) throws IOException {
    Manifest.Coverage coverage =
        new Manifest.Coverage(Optional.empty(), Optional.empty(), without, List.of());
    writer.seal(place, cluster, map, coverage, UserList.getDefaultInstance(), /* pieces= */ 0);
    progress.end("saved", progress.count());
  }

  @Override
  public void close() throws IOException {
    writer.close();
  }
}
