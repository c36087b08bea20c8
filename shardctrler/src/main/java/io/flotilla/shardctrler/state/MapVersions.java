package io.flotilla.shardctrler.state;

import io.flotilla.base.check.Check;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The retained versions of the shard map: the oldest in full, then one delta per version. */
final class MapVersions {
  /** The most deltas kept. Groups and clients need only much newer versions. */
  static final int VERSIONS_MAX = 10_000;

  /** The limit on their total weight: about 40 MiB of a checkpoint. */
  static final int WEIGHT_MAX = 2_000_000;

  private final ArrayDeque<MapDelta> deltas = new ArrayDeque<>();
  private ShardMap oldest;
  private ShardMap latest;
  private int weight;

  MapVersions(ShardMap oldest) {
    this.oldest = oldest;
    this.latest = oldest;
  }

  ShardMap oldest() {
    return oldest;
  }

  ShardMap latest() {
    return latest;
  }

  /** From the oldest version on, in order. */
  Collection<MapDelta> deltas() {
    return Collections.unmodifiableCollection(deltas);
  }

  void append(MapDelta delta) {
    Check.that(!delta.isEmpty(), "a version that changes nothing");
    deltas.addLast(delta);
    weight += delta.weight();
    latest = delta.applyTo(latest);
    while (deltas.size() > VERSIONS_MAX || weight > WEIGHT_MAX) {
      MapDelta first = deltas.removeFirst();
      weight -= first.weight();
      oldest = first.applyTo(oldest);
    }
  }

  /** Whether some kept version has {@code node}, and none of the nodes of the latest version. */
  boolean hadOnlyFormerNodesWith(int node) {
    TreeSet<Integer> present = new TreeSet<>();
    latest.groups().values().forEach(group -> present.addAll(group.nodeIds()));
    TreeSet<Integer> withNode = new TreeSet<>();
    TreeSet<Integer> withPresent = new TreeSet<>();
    List<MapDelta> steps = new ArrayList<>();
    steps.add(new MapDelta(new TreeMap<>(), List.copyOf(oldest.groups().values()), List.of()));
    steps.addAll(deltas);
    for (MapDelta step : steps) {
      step.removed().forEach(withNode::remove);
      step.removed().forEach(withPresent::remove);
      for (GroupMembers group : step.groups()) {
        mark(withNode, group.gid(), group.isOn(node));
        mark(withPresent, group.gid(), group.nodeIds().stream().anyMatch(present::contains));
      }
      if (!withNode.isEmpty() && withPresent.isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private static void mark(Set<Integer> gids, int gid, boolean isMember) {
    if (isMember) {
      gids.add(gid);
    } else {
      gids.remove(gid);
    }
  }

  /** The map of {@code version}; empty if it is not kept any more. Version 0 always is. */
  Optional<ShardMap> find(long version) {
    Check.that(version >= 0 && version <= latest.version(), "version %d", version);
    if (version == latest.version()) {
      return Optional.of(latest);
    }
    if (version == 0) {
      return Optional.of(ShardMap.empty(latest.shardCount()));
    }
    if (version < oldest.version()) {
      return Optional.empty();
    }
    // In place: a map for each version on the way would hold up the node's loop for seconds.
    List<ShardEntry> shards = new ArrayList<>(oldest.shards());
    TreeMap<Integer, GroupMembers> groups = new TreeMap<>(oldest.groups());
    deltas.stream()
        .limit(version - oldest.version())
        .forEach(delta -> delta.applyTo(shards, groups));
    return Optional.of(new ShardMap(version, shards, groups));
  }
}
