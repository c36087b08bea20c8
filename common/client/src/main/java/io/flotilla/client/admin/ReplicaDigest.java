package io.flotilla.client.admin;

import java.util.List;

/**
 * The digest of all data on one replica.
 *
 * @param node the replica's node
 * @param isKnown whether the replica was reached and took part in every step; if not, the remaining
 *     fields are unset
 * @param index the log index of the last step
 * @param shards the digest of each shard
 * @param hadWrongDirectory whether its directory of keys lacked a key, so that scans could miss
 *     that. The replica then rebuilds the directory
 */
public record ReplicaDigest(
    int node, boolean isKnown, long index, List<Shard> shards, boolean hadWrongDirectory) {
  public ReplicaDigest {
    shards = List.copyOf(shards);
  }

  /**
   * The digest of one shard. Replicas with equal data have equal digests.
   *
   * @param shard the shard number
   * @param rows digest of its rows, their versions and tombstones
   * @param sessions digest of its session rows
   * @param counters digest of its phase, epochs and counters
   * @param rowCount the number of rows
   * @param sessionCount the number of session rows
   */
  public record Shard(
      int shard, long rows, long sessions, long counters, long rowCount, long sessionCount) {}
}
