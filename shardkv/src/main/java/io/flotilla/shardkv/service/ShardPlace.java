package io.flotilla.shardkv.service;

/** A shard in one group. */
public record ShardPlace(int gid, int shard) implements Comparable<ShardPlace> {
  @Override
  public int compareTo(ShardPlace other) {
    int byGroup = Integer.compare(gid, other.gid);
    return byGroup != 0 ? byGroup : Integer.compare(shard, other.shard);
  }
}
