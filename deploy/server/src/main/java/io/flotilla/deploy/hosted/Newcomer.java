package io.flotilla.deploy.hosted;

import static io.flotilla.deploy.bootstrap.Waits.answer;

import io.flotilla.client.AdminClient;
import io.flotilla.deploy.config.Keys;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.v1.NodeStatus;
import io.flotilla.v1.PlacementResponse;
import io.flotilla.v1.SetPlacementRequest;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides when an empty node that is listed in {@code controllers} joins an existing cluster.
 *
 * <p>A rollout with a longer list starts the new instances first. If they joined at once, placement
 * would give them replicas, perhaps the only ones, and undoing the rollout would lose those.
 *
 * <p><b>Invariant:</b> a newcomer registers only after every listed node of the cluster has been
 * seen running with the newcomer in its list. It raises the replication factor first, so that no
 * only copy is moved to it. One thread.
 */
record Newcomer(HostedSettings settings, AdminClient admin, MonitorClient monitor) {
  /** Returns the nodes to wait for. If there are none, the cluster is prepared for this node. */
  Set<Integer> prepare() {
    int self = settings.config().node();
    SortedMap<Integer, String> listed = settings.controllers();
    List<NodeStatus> known = answer(admin.nodes()).getNodesList();
    // A node that has lost its disk is needed back, and one with the role data was asked for.
    if (!listed.containsKey(self)
        || known.stream().anyMatch(each -> each.getNode().getNode() == self)) {
      return Set.of();
    }
    SortedMap<Integer, String> existing = new TreeMap<>();
    known.stream()
        .filter(each -> !each.getDrained() && listed.containsKey(each.getNode().getNode()))
        .forEach(each -> existing.put(each.getNode().getNode(), each.getNode().getClient()));
    Set<Integer> awaited = new TreeSet<>(existing.keySet());
    answer(monitor.settings(existing))
        .forEach((node, its) -> {
          if (its.entries(Keys.CONTROLLERS).stream()
              .anyMatch(each -> each.startsWith(self + "="))) {
            awaited.remove(node);
          }
        });
    if (awaited.isEmpty()) {
      raiseFactor(Formation.replicasFor(existing.size()), Formation.replicasFor(listed.size()));
    }
    return awaited;
  }

  /** A factor other than the one that fits the existing controllers is an operator's choice. */
  private void raiseFactor(int fitting, int wanted) {
    PlacementResponse placement = answer(admin.placement());
    if (placement.getEnabled() && placement.getReplicas() == fitting && fitting < wanted) {
      var request = SetPlacementRequest.newBuilder().setEnabled(true).setReplicas(wanted);
      var _ = answer(admin.setPlacement(request.build()));
    }
  }
}
