package io.flotilla.shardkv.node;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskRetry;
import io.flotilla.base.runtime.Scope;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.raft.host.Seams;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * Releases a map only once its groups are on disk. A node that acted on a map and lost it would
 * restart with an older one, remove the replicas missing from it, and later reopen them without
 * their votes.
 *
 * <p>A map that only reassigns shards is not written. Groups know what they own, and a directory
 * update stalls the log, which would lengthen a moving shard's pause. Owned by the loop.
 */
final class MapMemory {

  private final Seams seams;
  private final Scope scope;
  private final MapFile file;
  private final Consumer<ShardMap> onDurable;
  private Optional<SortedMap<Integer, GroupMembers>> durable = Optional.empty();
  private long newest = -1;
  private int writes;

  /**
   * @param onDurable receives maps in ascending versions, on the loop; a map that is superseded
   *     before it could be written is skipped
   */
  MapMemory(Seams seams, Scope scope, Consumer<ShardMap> onDurable) {
    this.seams = seams;
    this.scope = scope;
    this.file = new MapFile(seams.disk());
    this.onDurable = onDurable;
  }

  /** Reads the stored map, retrying on disk errors. */
  void recall(Consumer<Optional<ShardMap>> then) {
    Runnable count = () -> seams.meter().count("flotilla_shard_maps_not_read_total", 1);
    new DiskRetry(scope, seams.fileLoop(), count).read(file::read, map -> recalled(map, then));
  }

  /** Writes {@code map} down if its groups are new, however many attempts that takes. */
  void remember(ShardMap map) {
    newest = map.version();
    if (writes == 0 && durable.equals(Optional.of(map.groups()))) {
      onDurable.accept(map);
    } else {
      writes++;
      seams.fileLoop().execute(() -> write(map));
    }
  }

  private void recalled(Optional<ShardMap> map, Consumer<Optional<ShardMap>> then) {
    durable = map.map(ShardMap::groups);
    then.accept(map);
  }

  private void write(ShardMap map) {
    try {
      file.write(map);
      scope.execute(() -> written(map));
    } catch (DiskException failure) {
      seams.meter().count("flotilla_shard_maps_not_written_total", 1);
      scope.execute(() -> notWritten(map));
    }
  }

  private void written(ShardMap map) {
    writes--;
    durable = Optional.of(map.groups());
    if (!scope.isClosed()) {
      onDurable.accept(map);
    }
  }

  private void notWritten(ShardMap map) {
    writes--;
    // After a failed write the disk may hold either map.
    durable = Optional.empty();
    scope.schedule(DiskRetry.PAUSE_NANOS, () -> writeAgain(map));
  }

  private void writeAgain(ShardMap map) {
    if (map.version() == newest) {
      remember(map);
    }
  }
}
