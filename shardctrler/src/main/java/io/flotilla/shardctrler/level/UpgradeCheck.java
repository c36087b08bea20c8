package io.flotilla.shardctrler.level;

import io.flotilla.base.FeatureLevel;
import io.flotilla.v1.NodeStatus;
import io.flotilla.v1.NodesResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Compares what the nodes announce with the level at which an upgrade ends. Pure. */
public record UpgradeCheck(NodesResponse nodes) {
  /** The level of the newest release, be it this one or that of a node. */
  public int target() {
    return nodes.getNodesList().stream()
        .mapToInt(NodeStatus::getFeatureLevel)
        .reduce(FeatureLevel.LATEST, Math::max);
  }

  /** The nodes that keep the cluster from the target, and what to do; empty if there are none. */
  public String obstacle() {
    int target = target();
    List<Integer> old = ids(node -> node.getReachable() && node.getFeatureLevel() < target);
    List<Integer> silent =
        ids(node -> !node.getReachable() && (node.getController() || node.getGroupsCount() > 0));
    List<String> parts = new ArrayList<>();
    if (!old.isEmpty()) {
      parts.add(
          name(old)
              + " not support feature level "
              + target
              + " (install the new release, and remove any upgrade.feature-level)");
    }
    if (!silent.isEmpty()) {
      parts.add(
          name(silent) + " not respond (start or drain " + (silent.size() > 1 ? "them)" : "it)"));
    }
    return String.join("; ", parts);
  }

  private List<Integer> ids(Predicate<NodeStatus> condition) {
    return nodes.getNodesList().stream()
        .filter(condition)
        .map(node -> node.getNode().getNode())
        .toList();
  }

  private static String name(List<Integer> ids) {
    String list = String.join(",", ids.stream().map(String::valueOf).toList());
    return ids.size() > 1 ? "nodes " + list + " do" : "node " + list + " does";
  }
}
