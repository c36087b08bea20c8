package io.flotilla.shardkv.redis.port;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The masters that this node or another has recently named to clients, or left shards to in a scan.
 *
 * <p>A library scans one master after the other, and each scan starts at cursor 0. So a master
 * cannot know which shards the others have left to it. It asks all nodes for this record instead,
 * and also reads every shard for which one of them has named another master than the present one.
 * Owned by the loop.
 */
final class AdvertisedMasters {
  /** A library may pause this long between asking for the masters and any call of its scan. */
  private static final long MEMORY_NANOS = 600_000_000_000L;

  /** The other nodes hear again of unchanged masters after this time. */
  private static final long REPEAT_NANOS = MEMORY_NANOS / 20;

  /** Stands for a shard that has had several masters. No node has this id. */
  private static final int SEVERAL = 0;

  private List<Integer> latest = List.of();
  private long latestNanos;

  /** By shard, when another master than the latest one was last named. */
  private long[] otherNanos = new long[0];

  /** The masters that the other nodes have been sent lately, and when. */
  private final Map<List<Integer>, Long> sentNanos = new LinkedHashMap<>();

  /** Whether the other nodes should be sent these masters now. */
  boolean isNews(List<Integer> masters, long nowNanos) {
    sentNanos.values().removeIf(sent -> nowNanos - sent >= REPEAT_NANOS);
    return sentNanos.putIfAbsent(masters, nowNanos) == null;
  }

  /**
   * Records the master of each shard.
   *
   * @return an equal list, which many scans can share
   */
  List<Integer> add(List<Integer> masters, long nowNanos) {
    if (masters.size() < latest.size()) {
      // A node without a map names one master for everything.
      return masters;
    }
    if (masters.size() > latest.size()) {
      otherNanos = new long[masters.size()];
      Arrays.fill(otherNanos, nowNanos - MEMORY_NANOS);
      latest = masters;
    } else if (!masters.equals(latest)) {
      for (int shard = 0; shard < masters.size(); shard++) {
        if (!masters.get(shard).equals(latest.get(shard))) {
          otherNanos[shard] = latestNanos;
        }
      }
      latest = masters;
    }
    latestNanos = nowNanos;
    return latest;
  }

  /** The one master that was recently named for each shard, or else 0. Empty if none was. */
  List<Integer> recent(long nowNanos) {
    List<Integer> masters = new ArrayList<>();
    for (int shard = 0; shard < latest.size() && nowNanos - latestNanos < MEMORY_NANOS; shard++) {
      masters.add(nowNanos - otherNanos[shard] < MEMORY_NANOS ? SEVERAL : latest.get(shard));
    }
    return masters;
  }
}
