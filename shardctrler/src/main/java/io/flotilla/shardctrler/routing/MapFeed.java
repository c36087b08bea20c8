package io.flotilla.shardctrler.routing;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.map.KnownMap;
import io.flotilla.client.map.ShardMaps;
import io.flotilla.v1.MapChanges;
import io.flotilla.v1.QueryResponse;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The newest map on this node, as responses: whole, or as the changes since the caller's version.
 * Owned by the loop.
 *
 * <p>It keeps the version at which each entry last changed, so its size does not grow with the
 * number of versions. It cannot see an entry that changed and changed back between two offered
 * maps. A caller with the version in between then finds a wrong digest and asks for the whole map.
 */
public final class MapFeed {
  /** The most cached responses. Most callers have one of the last few versions. */
  private static final int RESPONSES_MAX = 16;

  private static final long WHOLE = -1;

  private final String cluster;
  private final long firstVersion;
  private final long[] shardVersions;
  private final TreeMap<Integer, Long> groupVersions = new TreeMap<>();
  private final TreeMap<Long, ByteString> responses = new TreeMap<>();
  private KnownMap newest;

  public MapFeed(String cluster, ShardMap first) {
    this.cluster = cluster;
    this.firstVersion = first.version();
    this.shardVersions = new long[first.shardCount()];
    this.newest = KnownMap.of(first);
  }

  String cluster() {
    return cluster;
  }

  KnownMap newest() {
    return newest;
  }

  long version() {
    return newest.map().version();
  }

  /** Adopts {@code next} if it is newer. */
  void offer(ShardMap next) {
    if (next.version() > version()) {
      Set<Integer> shards = changedShards(newest.map(), next);
      Set<Integer> gids = changedGroups(newest.map(), next);
      shards.forEach(shard -> shardVersions[shard] = next.version());
      gids.forEach(gid -> groupVersions.put(gid, next.version()));
      newest = newest.advance(next, shards, gids);
      responses.clear();
    }
  }

  /**
   * The response for a caller that has {@code knownVersion} of {@code knownCluster}. A caller that
   * names another cluster or none gets the whole map.
   */
  public ByteString since(String knownCluster, long knownVersion) {
    long base = knownCluster.equals(cluster) && knownVersion >= firstVersion ? knownVersion : WHOLE;
    if (base >= version()) {
      return nothingNew();
    }
    if (responses.size() >= RESPONSES_MAX && !responses.containsKey(base)) {
      responses.remove(responses.higherKey(WHOLE));
    }
    return responses.computeIfAbsent(base, this::encode);
  }

  ByteString nothingNew() {
    return QueryResponse.newBuilder()
        .setCluster(cluster)
        .setDigest(newest.digest())
        .build()
        .toByteString();
  }

  private ByteString encode(long base) {
    QueryResponse.Builder response = QueryResponse.newBuilder().setCluster(cluster);
    if (base == WHOLE) {
      response.setMap(ShardMaps.encode(newest.map()));
    } else {
      response.setChanges(changesSince(base));
    }
    return response.build().toByteString();
  }

  private MapChanges changesSince(long base) {
    MapChanges.Builder changes =
        MapChanges.newBuilder().setVersion(version()).setDigest(newest.digest());
    for (int shard = 0; shard < shardVersions.length; shard++) {
      if (shardVersions[shard] > base) {
        ShardEntry entry = newest.map().shard(shard);
        changes.addShards(
            MapChanges.Shard.newBuilder()
                .setShard(shard)
                .setTarget(entry.target())
                .setOwner(entry.owner())
                .setEpoch(entry.epoch()));
      }
    }
    groupVersions.forEach((gid, version) -> {
      if (version > base) {
        Optional.ofNullable(newest.map().groups().get(gid))
            .ifPresentOrElse(
                group -> changes.addGroups(ShardMaps.encode(group)), () -> changes.addRemoved(gid));
      }
    });
    return changes.build();
  }

  private static Set<Integer> changedShards(ShardMap before, ShardMap after) {
    TreeSet<Integer> shards = new TreeSet<>();
    for (int shard = 0; shard < before.shardCount(); shard++) {
      if (!Objects.equals(before.shard(shard), after.shard(shard))) {
        shards.add(shard);
      }
    }
    return shards;
  }

  private static Set<Integer> changedGroups(ShardMap before, ShardMap after) {
    TreeSet<Integer> gids = new TreeSet<>();
    if (!before.hasSameGroups(after)) {
      Stream.concat(before.groups().keySet().stream(), after.groups().keySet().stream())
          .filter(gid -> !Objects.equals(before.groups().get(gid), after.groups().get(gid)))
          .forEach(gids::add);
    }
    return gids;
  }
}
