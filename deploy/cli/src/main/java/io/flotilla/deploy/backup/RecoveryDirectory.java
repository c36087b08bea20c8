package io.flotilla.deploy.backup;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.FileDisk;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Reasons;
import io.flotilla.copies.backup.PartialBackup;
import io.flotilla.copies.storage.DirectoryStorage;
import io.flotilla.copies.storage.Encoding;
import io.flotilla.copies.storage.Place;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Shell;
import io.flotilla.internal.v1.RecoveryPlan;
import io.flotilla.internal.v1.SavedShard;
import io.flotilla.shardkv.recovery.SaveDirectory;
import io.flotilla.shardkv.recovery.SavedShards;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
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
        new DirectoryStorage(directory).restrict();
      }
      return disk;
    } catch (DiskException refused) {
      throw CommandFailure.usage("%s", Reasons.of(refused));
    }
  }

  @Override
  public void export(SavedShards savedShards, RecoveryPlan plan, ShardMap map) throws IOException {
    new RecoveryExtras(directory, savedShards).write(plan);
    Place place = new Place(new DirectoryStorage(directory), Encoding.PLAIN);
    if (PartialBackup.isSealed(place)) {
      return;
    }
    try (DirectoryStream<Path> unfinished = Files.newDirectoryStream(directory, UNFINISHED)) {
      for (Path file : unfinished) {
        Files.delete(file);
      }
    }
    try (PartialBackup backup =
        new PartialBackup(place, plan.getShardsCount(), new ShellSeams(shell))) {
      for (SavedShard shard : plan.getShardsList()) {
        if (shard.getGid() != 0) {
          backup.add(
              shard.getShard(),
              shard.getCounts().getCounter(),
              run -> RecoveryExtras.copy(savedShards.rows(shard.getStart(), shard.getEnd()), run));
        }
      }
      backup.seal(plan.getCluster(), map, List.copyOf(without(plan, map)));
    }
  }

  /** The shards of the cluster that are not in the directory, or not completely. */
  private static Set<Integer> without(RecoveryPlan plan, ShardMap map) {
    TreeSet<Integer> shards = new TreeSet<>();
    IntStream.range(0, map.shardCount())
        .filter(shard -> map.shard(shard).owner() != 0)
        .forEach(shards::add);
    plan.getShardsList().stream()
        .filter(shard -> shard.getComplete() && !shard.getUnreadable().getKeys())
        .filter(shard ->
            shard.getUnreadable().getDoubtfulKeys() == 0
                && shard.getUnreadable().getDoubtfulRangesCount() == 0)
        .map(SavedShard::getShard)
        .forEach(shards::remove);
    return shards;
  }
}
