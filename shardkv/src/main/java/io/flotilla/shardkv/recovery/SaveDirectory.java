package io.flotilla.shardkv.recovery;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.internal.v1.RecoveryPlan;
import java.io.IOException;

/** The directory that keeps the records of lost groups. */
public interface SaveDirectory {
  /** Its name in messages. */
  String name();

  /** Whether it exists. A refused recovery does not create it. */
  boolean exists();

  /** Opens it, and creates it if it is absent. */
  Disk open() throws IOException;

  /** Adds the saved records in the format of a backup, unless an earlier run has done so. */
  void export(SavedShards savedShards, RecoveryPlan plan, ShardMap map) throws IOException;
}
