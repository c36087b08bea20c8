package io.flotilla.client.map;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.v1.MapChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A shard map with its digest. The digest proves that applying {@link MapChanges} gave the sender's
 * map. It is a sum over the entries, so only changed ones are hashed. Pure; not for applications.
 */
public record KnownMap(ShardMap map, long digest) {
  private static final long PAUSE_NANOS_PER_GROUP = 100_000;

  /** Hashes the whole map. */
  public static KnownMap of(ShardMap map) {
    long sum = 0;
    for (int shard = 0; shard < map.shardCount(); shard++) {
      sum += hashOfShard(map, shard);
    }
    for (int gid : map.groups().keySet()) {
      sum += hashOfGroup(map, gid);
    }
    return new KnownMap(map, sum);
  }

  /** Moves on to {@code next}, which differs at most in these shards and groups. */
  public KnownMap advance(ShardMap next, Set<Integer> shards, Set<Integer> gids) {
    long sum = digest;
    for (int shard : shards) {
      sum += hashOfShard(next, shard) - hashOfShard(map, shard);
    }
    for (int gid : gids) {
      sum += hashOfGroup(next, gid) - hashOfGroup(map, gid);
    }
    return new KnownMap(next, sum);
  }

  /** The sender's map; empty if the changes are invalid or were made for another map. */
  public Optional<KnownMap> apply(MapChanges changes) {
    List<ShardEntry> entries = new ArrayList<>(map.shards());
    TreeSet<Integer> shards = new TreeSet<>();
    for (MapChanges.Shard changed : changes.getShardsList()) {
      if (changed.getShard() < 0 || changed.getShard() >= entries.size()) {
        return Optional.empty();
      }
      shards.add(changed.getShard());
      entries.set(
          changed.getShard(),
          new ShardEntry(changed.getTarget(), changed.getOwner(), changed.getEpoch()));
    }
    TreeSet<Integer> gids = new TreeSet<>(changes.getRemovedList());
    changes.getGroupsList().forEach(group -> gids.add(group.getGid()));
    try {
      ShardMap next =
          new ShardMap(
              changes.getVersion(), entries, gids.isEmpty() ? map.groups() : groupsAfter(changes));
      return Optional.of(advance(next, shards, gids))
          .filter(result -> result.digest == changes.getDigest());
    } catch (InvalidProtocolBufferException malformed) {
      return Optional.empty();
    }
  }

  /**
   * How long a node waits after a new map before it polls again. Groups grow with nodes, so this
   * bounds the polls a second at the controller at any size and any rate of change.
   */
  public long pauseNanos() {
    return map.groups().size() * PAUSE_NANOS_PER_GROUP;
  }

  private SortedMap<Integer, GroupMembers> groupsAfter(MapChanges changes)
      throws InvalidProtocolBufferException {
    TreeMap<Integer, GroupMembers> groups = new TreeMap<>(map.groups());
    changes.getRemovedList().forEach(groups::remove);
    groups.putAll(ShardMaps.decode(changes.getGroupsList()));
    return groups;
  }

  private static long hashOfShard(ShardMap map, int shard) {
    ShardEntry entry = map.shard(shard);
    return mix(mix(mix(mix(1, shard), entry.target()), entry.owner()), entry.epoch());
  }

  /** The JDK specifies the hash codes of strings and lists, but not those of records. */
  private static long hashOfGroup(ShardMap map, int gid) {
    GroupMembers group = map.groups().get(gid);
    if (group == null) {
      return 0;
    }
    long hash = mix(mix(-1, gid), group.incarnation());
    for (NodeAddress node : group.nodes()) {
      hash = mix(mix(hash, node.node()), node.store());
      hash = mix(mix(hash, node.client().hashCode()), node.peer().hashCode());
    }
    return mix(mix(hash, group.replicas().hashCode()), group.founders().hashCode());
  }

  private static long mix(long hash, long value) {
    long mixed = (hash + value) * 0x9E3779B97F4A7C15L;
    mixed = (mixed ^ (mixed >>> 32)) * 0x9E3779B97F4A7C15L;
    return mixed ^ (mixed >>> 32);
  }
}
