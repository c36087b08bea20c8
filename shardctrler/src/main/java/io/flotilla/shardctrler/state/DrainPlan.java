package io.flotilla.shardctrler.state;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.shardctrler.command.CtrlCommand.Replace;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps a drain under manual placement away from nodes that are above their quota. The replicated
 * rules know no disks, so the leader starts the affected replacements itself, just before the
 * drain. Pure.
 */
public final class DrainPlan {
  private final ControllerState state;
  private final ReplicaTargets targets;
  private final Map<Integer, String> shortages;
  private final List<Replace> replacements = new ArrayList<>();
  private final List<String> obstacles = new ArrayList<>();

  /**
   * Plans the drain of these nodes.
   *
   * @param shortages names the disk of each node that is above its quota
   */
  public DrainPlan(ControllerState state, List<Integer> drained, Map<Integer, String> shortages) {
    this.state = state;
    List<Integer> nodes = state.withSiblings(drained);
    this.targets = new ReplicaTargets(state, nodes);
    this.shortages = shortages;
    // The rules refuse a drain with a stuck group, and then no replica may have begun to move.
    if (nodes.stream()
        .noneMatch(each -> groupsOn(each).anyMatch(group -> targets.isStuck(group, each)))) {
      nodes.forEach(each -> groupsOn(each).forEach(group -> plan(group, each)));
    }
  }

  private Stream<GroupMembers> groupsOn(int node) {
    return state.groups().stream().filter(group -> group.isOn(node));
  }

  /** Why the drain must be refused; empty if it may begin. */
  public Optional<String> obstacle() {
    return obstacles.stream().findFirst();
  }

  /** The commands to propose before the drain. */
  public List<Replace> replacements() {
    return List.copyOf(replacements);
  }

  private void plan(GroupMembers group, int node) {
    Optional<String> shortage =
        targets
            .candidates(group, node)
            .filter(shortages::containsKey)
            .findFirst()
            .map(shortages::get);
    Replacement live = state.replacements.live.get(group.gid());
    if (shortage.isEmpty() || (live != null && live.freedNode() == node)) {
      return;
    }
    Optional<Integer> target =
        targets
            .candidates(group, node)
            .filter(each -> !shortages.containsKey(each))
            .min(targets.ranking(group, node, this::plannedFor));
    boolean isBusy =
        live != null || replacements.stream().anyMatch(each -> each.gid() == group.gid());
    if (!isBusy && target.isPresent()) {
      replacements.add(new Replace(group.gid(), node, target.get()));
    } else if (group.gid() != Seats.GID) { // The controller is small enough for any node.
      obstacles.add(
          String.format(
              Locale.ROOT,
              "group %d cannot leave node %d now: %s; %s",
              group.gid(),
              node,
              shortage.get(),
              target.isPresent()
                  ? "wait until the group's current replacement has ended, and drain one node at a time"
                  : "free space there, or add a node"));
    }
  }

  private int plannedFor(int target) {
    return (int) replacements.stream().filter(each -> each.to() == target).count();
  }
}
