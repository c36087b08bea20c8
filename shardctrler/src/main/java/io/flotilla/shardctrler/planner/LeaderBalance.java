package io.flotilla.shardctrler.planner;

import io.flotilla.shardctrler.planner.PlacementStep.Cause;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/** Spreads the leaders of data groups by count, as far as the load allows. */
final class LeaderBalance {
  private final ClusterFacts facts;
  private final PlannedPlacement layout;
  private final PlannedPlacement future;
  private final List<Integer> nodes;
  private final TreeMap<Integer, List<GroupFacts>> led = new TreeMap<>();

  /**
   * @param future after the planned copies; a replica that they remove gets no leadership
   */
  LeaderBalance(ClusterFacts facts, PlannedPlacement future) {
    this.facts = facts;
    this.layout = new PlannedPlacement(facts);
    this.future = future;
    this.nodes = facts.dataNodes().stream().filter(layout::canLead).toList();
    // Busy groups go first, so that a node that returns takes load, and has work to warm up on.
    facts.dataGroups().stream()
        .sorted(Comparator.comparingLong(GroupFacts::operations).reversed())
        .filter(group -> layout.nodesOf(group).contains(group.leader()))
        .forEach(group -> ledBy(group.leader()).add(group));
  }

  List<PlacementStep> plan() {
    boolean hasMoved = true;
    while (hasMoved && !layout.isFull()) {
      hasMoved = moveOne();
    }
    return layout.steps();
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
        for (int to : successors(group, from)) {
          if (count(to) < count - 1) {
            ledBy(from).remove(group);
            ledBy(to).add(group);
            layout.add(transfer(group, from, to));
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

  private List<Integer> successors(GroupFacts group, int from) {
    return layout
        .successors(group)
        .filter(to -> facts.isSound(group) && future.nodesOf(group).contains(to))
        .filter(to -> layout.loadAllows(transfer(group, from, to)))
        .sorted(Comparator.comparingInt(this::count))
        .toList();
  }

  private static PlacementStep transfer(GroupFacts group, int from, int to) {
    return new PlacementStep(Cause.LEADER_COUNT, group.gid(), from, List.of(to));
  }

  private int count(int node) {
    return ledBy(node).size();
  }

  private List<GroupFacts> ledBy(int node) {
    return led.computeIfAbsent(node, _ -> new ArrayList<>());
  }
}
