package io.flotilla.shardkv.node;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.SealedFile;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.map.ShardMaps;
import io.flotilla.v1.ShardMapMessage;
import java.util.Optional;

/**
 * The stored shard map. It lets a restarted node serve before it reaches the controller, and reject
 * older maps. On a file loop.
 */
final class MapFile {
  private final Disk disk;
  private final SealedFile file;

  MapFile(Disk disk) {
    this.disk = disk;
    this.file = new SealedFile(disk, "", "map");
  }

  /** Makes {@code map} the one that is found at the next start. */
  void write(ShardMap map) throws DiskException {
    file.write(ShardMaps.encode(map).toByteArray());
  }

  /**
   * Reads the map; empty if it is missing or corrupt, since the controller can supply it. Syncs the
   * directory first, because a killed process may have renamed the file without syncing.
   */
  Optional<ShardMap> read() throws DiskException {
    disk.dirSync("");
    return file.read(bytes -> ShardMaps.decode(ShardMapMessage.parseFrom(bytes)));
  }
}
