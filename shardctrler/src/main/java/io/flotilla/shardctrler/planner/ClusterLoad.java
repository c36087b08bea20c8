package io.flotilla.shardctrler.planner;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.SortedMap;

/**
 * The recent load of a cluster, in estimated microseconds of processor time a second. Under any
 * placement, a node has its local load, the replica's load of each shard that it holds, and the
 * leader's load of each shard that it leads.
 *
 * @param shards by shard; their loads do not change when a leader or a shard moves
 * @param local by node, the load that no move takes away, such as that of its Redis connections
 * @param measured by node, the whole load that it has had, which lags behind a move
 */
public record ClusterLoad(
    List<Shard> shards, SortedMap<Integer, Long> local, SortedMap<Integer, Long> measured) {
  /** About the load of one busy core. */
  public static final long CORE = 1_000_000;

  /**
   * The load of one shard.
   *
   * @param leader what only its leader does
   * @param replica what each replica does, also the leader
   * @param tag the tag or key that causes most of it; empty if none does
   */
  public record Shard(long leader, long replica, ByteString tag) {
    public static final Shard IDLE = new Shard(0, 0, ByteString.EMPTY);

    /** The sum of both loads, with the tag of the greater one. */
    public Shard plus(Shard more) {
      boolean isGreater = leader + replica >= more.leader + more.replica;
      return new Shard(leader + more.leader, replica + more.replica, isGreater ? tag : more.tag);
    }
  }

  /** A node's share of the measured load, from 0 to 1. */
  public double shareOf(int node) {
    long all = measured.values().stream().mapToLong(Long::longValue).sum();
    return (double) measured.getOrDefault(node, 0L) / Math.max(1, all);
  }
}
