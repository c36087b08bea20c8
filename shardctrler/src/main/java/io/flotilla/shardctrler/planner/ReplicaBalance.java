package io.flotilla.shardctrler.planner;

import io.flotilla.shardctrler.planner.PlacementStep.Cause;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Spreads replicas over processes, hosts and zones, then away from full disks, then by count. */
final class ReplicaBalance {
  private final ClusterFacts facts;
  private final PlannedPlacement layout;
  private final List<GroupFacts> movable;

  ReplicaBalance(ClusterFacts facts, PlannedPlacement layout) {
    this.facts = facts;
    this.layout = layout;
    this.movable = facts.groups().stream().filter(group -> !group.isManual()).toList();
  }

  void plan() {
    movable.forEach(this::separate);
    boolean hasMoved = true;
    while (hasMoved && !layout.isFull()) {
      hasMoved = moveOne();
    }
  }

  private void separate(GroupFacts group) {
    List<Integer> members = layout.nodesOf(group);
    for (int from : fullestFirst(members)) {
      int overlap = layout.overlap(members, from, from);
      if (overlap > 0 && !layout.isFull()) {
        layout
            .candidates(group, from)
            .filter(
                to -> layout.overlap(members, from, to) < overlap && layout.fitsEasily(group, to))
            .min(layout.preference(members, from))
            .ifPresent(to -> layout.move(Cause.SHARED_DOMAIN, group, from, to));
      }
    }
  }

  private boolean moveOne() {
    List<Integer> targets =
        facts.dataNodes().stream().sorted(layout.preference(List.of(), 0)).toList();
    int fewest = targets.stream().mapToInt(layout::replicasOn).min().orElse(0);
    for (int from : fullestFirst(facts.nodes().keySet())) {
      boolean isLow = layout.isLowOnDisk(from);
      if (!isLow && layout.replicasOn(from) - fewest <= 1) {
        continue;
      }
      for (int to : targets) {
        // A difference of one would only change sides.
        boolean isUneven = layout.replicasOn(from) - layout.replicasOn(to) > 1;
        Optional<GroupFacts> group = isLow || isUneven ? choose(from, to) : Optional.empty();
        if (group.isPresent()) {
          layout.move(isLow ? Cause.LOW_DISK : Cause.REPLICA_COUNT, group.get(), from, to);
          return true;
        }
      }
    }
    return false;
  }

  /** Prefers a group that has no other step, and a follower: clients do not notice its move. */
  private Optional<GroupFacts> choose(int from, int to) {
    return layout.groupsOn(from).stream()
        .filter(group -> !group.isController() && !group.isManual() && canMove(group, from, to))
        .min(
            Comparator.<GroupFacts, Boolean>comparing(
                    group ->
                        group.change().isPresent() || !group.nodes().equals(layout.nodesOf(group)))
                .thenComparing(group -> group.leader() == from));
  }

  private boolean canMove(GroupFacts group, int from, int to) {
    List<Integer> members = layout.nodesOf(group);
    return !members.contains(to)
        && !(group.isLeaderManual() && group.leader() == from)
        && layout.fitsEasily(group, to)
        && layout.overlap(members, from, to) <= layout.overlap(members, from, from);
  }

  private List<Integer> fullestFirst(Collection<Integer> nodes) {
    return nodes.stream().sorted(layout.preference(List.of(), 0).reversed()).toList();
  }
}
