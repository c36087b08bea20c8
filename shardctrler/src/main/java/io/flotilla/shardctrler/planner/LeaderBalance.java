package io.flotilla.shardctrler.planner;

import io.flotilla.shardctrler.planner.PlacementStep.Cause;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Spreads the leaders of data groups by count, and then by load without changing the counts. */
final class LeaderBalance {
  /** 100 operations a second. A node with less needs no relief. */
  static final long BUSY_OPERATIONS_MIN = 6_000;

  /** An exchange must take this part off the busiest node's load; less may be noise. */
  private static final int GAIN_DIVISOR = 5;

  private final ClusterFacts facts;
  private final PlannedPlacement layout;
  private final Set<Integer> nodes;
  private final TreeMap<Integer, List<GroupFacts>> led = new TreeMap<>();

  LeaderBalance(ClusterFacts facts, PlannedPlacement layout) {
    this.facts = facts;
    this.layout = layout;
    this.nodes = new LinkedHashSet<>(facts.dataNodes());
    // Such a node would hand its leaderships back.
    nodes.removeIf(node -> layout.isAboveQuota(node) || facts.node(node).isSlow());
    facts.dataGroups().stream()
        .filter(group -> layout.nodesOf(group).contains(group.leader()))
        .forEach(group -> ledBy(group.leader()).add(group));
  }

  void plan() {
    boolean hasMoved = true;
    while (hasMoved && !layout.isFull()) {
      hasMoved = moveOne();
    }
    if (layout.steps().isEmpty()) {
      nodes.stream()
          .max(Comparator.comparingLong(this::load))
          .filter(node -> load(node) >= BUSY_OPERATIONS_MIN)
          .ifPresent(this::relieve);
    }
  }

  private boolean moveOne() {
    for (int count : new TreeSet<>(nodes.stream().map(this::count).toList()).descendingSet()) {
      if (moveFromNodesWith(count)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Finds the shortest chain of transfers to a node that leads at least two groups fewer; the two
   * nodes may share no group. Plans the chain's last transfer, which leaves a shorter chain.
   */
  private boolean moveFromNodesWith(int count) {
    ArrayDeque<Integer> queue =
        new ArrayDeque<>(nodes.stream().filter(node -> count(node) == count).toList());
    TreeSet<Integer> seen = new TreeSet<>(queue);
    while (!queue.isEmpty()) {
      int from = queue.remove();
      for (GroupFacts group : ledBy(from)) {
        for (int to : successors(group)) {
          if (count(to) < count - 1) {
            transfer(Cause.LEADER_COUNT, group, from, to);
            return true;
          }
          if (seen.add(to)) {
            queue.add(to);
          }
        }
      }
    }
    return false;
  }

  /** Exchanges a busy group of this node for a lighter one of another node. */
  private void relieve(int from) {
    long limit = load(from) - load(from) / GAIN_DIVISOR;
    for (GroupFacts busy : ledBy(from)) {
      for (int to : successors(busy)) {
        for (GroupFacts light : ledBy(to)) {
          long shift = busy.operations() - light.operations();
          if (Math.max(load(from) - shift, load(to) + shift) <= limit
              && successors(light).contains(from)) {
            transfer(Cause.LEADER_LOAD, busy, from, to);
            transfer(Cause.LEADER_LOAD, light, to, from);
            return;
          }
        }
      }
    }
  }

  /** A step to a worse zone would be undone by the group, and one to a better zone is its job. */
  private List<Integer> successors(GroupFacts group) {
    return group.isLeaderManual() || ZonedLeaders.isLeaving(facts, group)
        ? List.of()
        : layout.nodesOf(group).stream()
            .filter(nodes::contains)
            .filter(node -> facts.leaderRank(node) == facts.leaderRank(group.leader()))
            .sorted(Comparator.comparingInt(this::count))
            .toList();
  }

  private void transfer(Cause cause, GroupFacts group, int from, int to) {
    ledBy(from).remove(group);
    ledBy(to).add(group);
    layout.transfer(cause, group, from, to);
  }

  private int count(int node) {
    return ledBy(node).size();
  }

  private long load(int node) {
    return ledBy(node).stream().mapToLong(GroupFacts::operations).sum();
  }

  private List<GroupFacts> ledBy(int node) {
    return led.computeIfAbsent(node, unused -> new ArrayList<>());
  }
}
