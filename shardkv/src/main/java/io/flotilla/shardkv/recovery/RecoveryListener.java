package io.flotilla.shardkv.recovery;

import java.util.List;

/** Observes a recovery, on the thread that runs it. */
public interface RecoveryListener {
  /** One line of progress, a warning, or the cause of a stall. */
  void say(String line);

  /** The groups are about to be given up, and so many saved records move to other groups. */
  default void evacuating(List<Integer> gids, int shards, long records) {}

  /** A group has no shard left, and this version of the map is without it. */
  void givenUp(int gid, long mapVersion);
}
