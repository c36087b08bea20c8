package io.flotilla.shardkv.service.replica;

/** A shard in one group. */
public record GroupShard(int gid, int shard) implements Comparable<GroupShard> {
  @Override
  public int compareTo(GroupShard other) {
    int byGroup = Integer.compare(gid, other.gid);
    return byGroup != 0 ? byGroup : Integer.compare(shard, other.shard);
  }
}
