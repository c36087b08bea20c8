package io.flotilla.shardctrler.planner;

import io.flotilla.shardctrler.planner.PlacementStep.Cause;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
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
      Optional<Integer> surplus =
          weakest(group, members, shrinks).stream()
              .filter(node -> isStranded(group, node) || (shrinks && keepsSpread(group, node)))
              .max(dispensability(group));
      if (surplus.isEmpty()) {
        return;
      }
      layout.move(Cause.SURPLUS, group, surplus.get(), 0);
    }
  }

  /**
   * The members in the worst state. The removal of any other would bring the group nearer to an
   * outage: a replica that lags or keeps crashing still votes, and a dead one does not.
   */
  private List<Integer> weakest(GroupFacts group, List<Integer> members, boolean shrinks) {
    return Stream.<Predicate<Integer>>of(
            node -> !group.isLive(node),
            // The controller can miss a dead node before the group's leader does.
            node -> shrinks && !facts.node(node).responds(),
            group.lagging()::contains,
            node -> !facts.isFit(group, node))
        .map(state -> members.stream().filter(state).toList())
        .filter(found -> !found.isEmpty())
        .findFirst()
        .orElse(members);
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
