package io.flotilla.shardctrler.planner;

import io.flotilla.shardctrler.planner.PlacementStep.Cause;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the surplus replicas that a shrink removes, or a drain that has nowhere to put them. */
final class ReplicaRemoval {
  private final ClusterFacts facts;
  private final PlannedPlacement layout;

  ReplicaRemoval(ClusterFacts facts, PlannedPlacement layout) {
    this.facts = facts;
    this.layout = layout;
  }

  /** Plans the removals of a group that serves. */
  void plan(GroupFacts group, boolean mayShrink) {
    List<Integer> members = layout.nodesOf(group);
    while (!layout.isFull() && facts.goals().allows(group.gid(), members.size() - 1L)) {
      boolean shrinks = mayShrink && members.size() > facts.goals().wanted(group.gid());
      List<Integer> down = members.stream().filter(node -> !facts.isFit(group, node)).toList();
      if (shrinks && down.isEmpty()) {
        // The controller can miss a dead node before the group's leader does.
        down = members.stream().filter(node -> !facts.node(node).responds()).toList();
      }
      // The removal of a fit replica beside an unfit one would bring the group near an outage.
      Optional<Integer> surplus =
          (down.isEmpty() ? members : down)
              .stream()
                  .filter(node -> isStranded(group, node) || (shrinks && keepsSpread(group, node)))
                  .max(dispensability(group));
      if (surplus.isEmpty()) {
        return;
      }
      layout.move(Cause.SURPLUS, group, surplus.get(), 0);
    }
  }

  /** Whether the node is drained, and too few remain. One that is silent or full still counts. */
  private boolean isStranded(GroupFacts group, int node) {
    Stream<Integer> remaining =
        facts.nodes().values().stream()
            .filter(each -> !each.isDrained() && (each.holdsData() || group.isController()))
            .map(NodeFacts::id);
    return facts.node(node).isDrained()
        && facts.processes(remaining) < layout.nodesOf(group).size();
  }

  /**
   * Whether no other replica shares more hosts and zones. One that must leave anyway may also go,
   * unless a copy of it would keep the group better spread.
   */
  private boolean keepsSpread(GroupFacts group, int node) {
    List<Integer> members = layout.nodesOf(group);
    int most =
        members.stream().mapToInt(each -> layout.overlap(members, each, each)).max().orElse(0);
    return layout.overlap(members, node, node) == most
        || (mustLeave(node)
            && layout
                .candidates(group, node)
                .allMatch(to -> layout.overlap(members, node, to) >= most));
  }

  private boolean mustLeave(int node) {
    return facts.node(node).isDrained() || facts.node(node).health() == NodeFacts.Health.LOST;
  }

  private Comparator<Integer> dispensability(GroupFacts group) {
    return Comparator.comparing(this::mustLeave)
        .thenComparing(node -> !group.isLeaderManual() || node != group.leader())
        .thenComparingInt(facts::leaderRank)
        .thenComparing(layout::isLowOnDisk)
        // The setting 'controllers' usually lists the first nodes, so the controller stays there.
        .thenComparingInt(node -> group.isController() ? node : 0)
        .thenComparingInt(layout::replicasOn)
        .thenComparing(node -> node != group.leader());
  }
}
