package io.flotilla.deploy.backup;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.FileDisk;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Reasons;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.data.JsonLine;
import io.flotilla.deploy.storage.Encoding;
import io.flotilla.deploy.storage.Place;
import io.flotilla.deploy.storage.Storage;
import io.flotilla.internal.v1.MovedRow;
import io.flotilla.internal.v1.RecoveryPlan;
import io.flotilla.internal.v1.SavedShard;
import io.flotilla.shardkv.recovery.SaveDirectory;
import io.flotilla.shardkv.recovery.SavedShards;
import io.flotilla.v1.UserList;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The directory of {@code ctl recover --save}. It is also a backup of the saved shards. */
public final class RecoveryDirectory implements SaveDirectory {
  /** The files of an export that was interrupted. */
  private static final String UNFINISHED = "{records-*.jsonl,backup.json,index.json,users.pb}";

  private final Path directory;
  private final Shell shell;

  public RecoveryDirectory(Path directory, Shell shell) {
    this.directory = directory;
    this.shell = shell;
  }

  @Override
  public String name() {
    return directory.toString();
  }

  @Override
  public boolean exists() {
    return Files.exists(directory);
  }

  @Override
  public Disk open() {
    if (exists() && !Files.isDirectory(directory)) {
      throw CommandFailure.usage("%s: is not a directory", directory);
    }
    try {
      boolean isUnused = Arrays.equals(directory.toFile().list(), new String[0]) || !exists();
      Disk disk = FileDisk.open(directory);
      if (isUnused) {
        PrivateFiles.restrict(directory);
      }
      return disk;
    } catch (DiskException refused) {
      throw CommandFailure.usage("%s", Reasons.of(refused));
    }
  }

  @Override
  public void export(SavedShards savedShards, RecoveryPlan plan, ShardMap map) throws IOException {
    if (Files.exists(directory.resolve(Checksums.NAME))) {
      return;
    }
    try (DirectoryStream<Path> unfinished = Files.newDirectoryStream(directory, UNFINISHED)) {
      for (Path file : unfinished) {
        Files.delete(file);
      }
    }
    Place place = new Place(Storage.in(directory), Encoding.PLAIN);
    Tally tally = new Tally(shell, "records");
    tally.expect(plan.getShardsCount());
    try (BackupWriter writer = new BackupWriter(place, BackupWriter.PREFIX, Optional.empty())) {
      for (SavedShard shard : plan.getShardsList()) {
        if (shard.getGid() != 0) {
          writer.extend(
              shard.getShard(),
              BackupIndex.Shard.EMPTY,
              run -> export(savedShards, shard, run, tally));
        }
        tally.jobDone();
      }
      Manifest.Coverage coverage =
          new Manifest.Coverage(
              Optional.empty(), Optional.empty(), List.copyOf(without(plan, map)), List.of());
      writer.seal(place, plan.getCluster(), map, coverage, UserList.getDefaultInstance());
    }
    tally.end("saved", tally.count());
  }

  /** Returns the shard's version. */
  private static long export(
      SavedShards savedShards, SavedShard shard, Restore.RowSink run, Tally tally)
      throws IOException {
    long offset = shard.getStart();
    while (offset < shard.getEnd()) {
      SavedShards.Page page = savedShards.read(offset);
      for (MovedRow row : page.rows()) {
        if (row.getKind() == MovedRow.Kind.DATA) {
          run.write(
              new JsonLine.Change(row.getKey(), Optional.of(row.getValue()), row.getExpiresAtMs()));
          tally.add(1);
        }
      }
      offset = page.next();
    }
    return shard.getCounts().getCounter();
  }

  /** The shards of the cluster that are not in the directory, or not completely. */
  private static Set<Integer> without(RecoveryPlan plan, ShardMap map) {
    TreeSet<Integer> shards = new TreeSet<>();
    IntStream.range(0, map.shardCount())
        .filter(shard -> map.shard(shard).owner() != 0)
        .forEach(shards::add);
    plan.getShardsList().stream()
        .filter(SavedShard::getComplete)
        .map(SavedShard::getShard)
        .forEach(shards::remove);
    return shards;
  }
}
