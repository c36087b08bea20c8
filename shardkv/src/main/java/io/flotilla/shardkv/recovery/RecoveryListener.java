package io.flotilla.shardkv.recovery;

/** Observes a recovery, on the thread that runs it. */
public interface RecoveryListener {
  /** One line of progress, a warning, or the cause of a stall. */
  void say(String line);

  /** A group has no shard left, and this version of the map is without it. */
  void givenUp(int gid, long mapVersion);
}
