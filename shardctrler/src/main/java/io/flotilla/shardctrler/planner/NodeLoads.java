package io.flotilla.shardctrler.planner;

import io.flotilla.shardctrler.planner.PlacementStep.Action;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The load of each node after the steps planned so far. It is computed from the load of the shards,
 * so it is right at once after a step, while a node's own measurement still lags.
 */
final class NodeLoads {
  /** A step that shifts at most this part of an average group's load matters only to counts. */
  private static final int TRIFLE_PART = 32;

  /** Counts copy a busy replica only to a node that has this part less load. */
  private static final int COPY_MARGIN_PART = 4;

  private final List<ClusterLoad.Shard> shards;
  private final TreeMap<Integer, Group> groups = new TreeMap<>();
  private final TreeMap<Integer, Long> nodes;
  private final long averageLeader;
  private final long mean;
  private final long trifle;

  private static final class Group {
    final List<Integer> nodes = new ArrayList<>();
    int leader;
    long leaderLoad;
    long replicaLoad;

    void add(ClusterLoad.Shard shard, int sign) {
      leaderLoad += sign * shard.leader();
      replicaLoad += sign * shard.replica();
    }

    void charge(Map<Integer, Long> loads, long forLeader, long forEach) {
      nodes.forEach(
          node -> loads.merge(node, forEach + (node == leader ? forLeader : 0), Long::sum));
    }
  }

  NodeLoads(ClusterFacts facts, ClusterLoad load) {
    this.shards = load.shards();
    this.nodes = new TreeMap<>(load.local());
    for (int shard = 0; shard < shards.size(); shard++) {
      group(facts.load().owners().get(shard)).add(shards.get(shard), 1);
    }
    for (GroupFacts each : facts.dataGroups()) {
      Group group = group(each.gid());
      group.nodes.addAll(each.nodes());
      group.leader = each.leader();
      group.charge(nodes, group.leaderLoad, group.replicaLoad);
    }
    // No step could relieve a node that only forwards calls, and one that is down does no work.
    nodes
        .keySet()
        .removeIf(node ->
            !facts.nodes().containsKey(node)
                || !facts.node(node).holdsData()
                || !facts.node(node).responds());
    long all = nodes.values().stream().mapToLong(Long::longValue).sum();
    this.mean = all / Math.max(1, facts.dataNodes().size());
    this.averageLeader =
        shards.stream().mapToLong(ClusterLoad.Shard::leader).sum() / Math.max(1, groups.size());
    this.trifle = all / Math.max(1, groups.size()) / TRIFLE_PART;
  }

  long on(int node) {
    return nodes.getOrDefault(node, 0L);
  }

  long mean() {
    return mean;
  }

  long peak() {
    return nodes.values().stream().reduce(0L, Math::max);
  }

  List<Integer> busiestFirst() {
    return nodes.keySet().stream().sorted(Comparator.comparingLong(this::on).reversed()).toList();
  }

  int leaderOf(GroupFacts group) {
    return group(group.gid()).leader;
  }

  /** What the shard costs the node that leads it. */
  long ofShard(int shard) {
    return shards.get(shard).leader() + shards.get(shard).replica();
  }

  /** The hottest shard, if it alone is more than a node's share. No placement gets below it. */
  Optional<Integer> limitingShard() {
    return IntStream.range(0, shards.size())
        .boxed()
        .max(Comparator.comparingLong(this::ofShard))
        .filter(shard -> ofShard(shard) > mean);
  }

  /** Whether a step of a leader or replica is too small to be taken for load. */
  boolean isTrifle(PlacementStep step) {
    return carried(step) <= trifle;
  }

  /**
   * Whether a step for counts may be taken. With equal groups, its nodes differ by twice what it
   * carries. If it undid a step for load, they would differ by less than it carries. The margin
   * between the two is smaller while load is being spread, so that no step is left which noise
   * could release later.
   */
  boolean allows(PlacementStep step, boolean isSpreading) {
    long carried = carried(step);
    long gap = on(step.from()) - on(step.target());
    long noise =
        step.action() == Action.MOVE_LEADER ? averageLeader : on(step.from()) / COPY_MARGIN_PART;
    return isSpreading
        ? carried <= trifle || gap > Math.max(noise / 2, carried)
        : carried <= trifle / 2 || gap > Math.max(noise, 3 * carried / 2);
  }

  /**
   * By node, how these steps would change its load. Only a transfer may depend on a step before it,
   * which must be the move of a shard.
   */
  Map<Integer, Long> shift(List<PlacementStep> steps) {
    TreeMap<Integer, Long> shift = new TreeMap<>();
    TreeMap<Integer, Long> ledMore = new TreeMap<>();
    for (PlacementStep step : steps) {
      if (step.action() == Action.MOVE_SHARD) {
        ClusterLoad.Shard shard = shards.get(step.shard());
        group(step.gid()).charge(shift, -shard.leader(), -shard.replica());
        group(step.target()).charge(shift, shard.leader(), shard.replica());
        ledMore.merge(step.gid(), -shard.leader(), Long::sum);
        ledMore.merge(step.target(), shard.leader(), Long::sum);
      } else {
        long carried = carried(step) + ledMore.getOrDefault(step.gid(), 0L);
        shift.merge(step.from(), -carried, Long::sum);
        shift.merge(step.target(), carried, Long::sum);
      }
    }
    return shift;
  }

  /** Takes a step. A leadership is assumed to move with its replica. */
  void apply(PlacementStep step) {
    shift(List.of(step)).forEach((node, change) -> nodes.merge(node, change, Long::sum));
    Group group = group(step.gid());
    if (step.action() == Action.MOVE_SHARD) {
      group.add(shards.get(step.shard()), -1);
      group(step.target()).add(shards.get(step.shard()), 1);
      return;
    }
    if (step.action() == Action.MOVE_REPLICA) {
      Collections.replaceAll(group.nodes, step.from(), step.target());
    }
    if (group.leader == step.from()) {
      group.leader = step.target();
    }
  }

  /** The load that a step of a leader or replica takes along. */
  long carried(PlacementStep step) {
    Group group = group(step.gid());
    return (group.leader == step.from() ? group.leaderLoad : 0)
        + (step.action() == Action.MOVE_LEADER ? 0 : group.replicaLoad);
  }

  private Group group(int gid) {
    return groups.computeIfAbsent(gid, _ -> new Group());
  }
}
