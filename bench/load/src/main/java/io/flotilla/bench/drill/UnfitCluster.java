package io.flotilla.bench.drill;

import io.flotilla.client.AdminClient;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.NodeStatus;
import io.flotilla.v1.StatusResponse;

/** Says why a drill does not begin on a user's cluster. */
public final class UnfitCluster extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UnfitCluster(String reason) {
    super("the cluster is not fit for a drill: " + reason);
  }

  /** Refuses a cluster that has a fault already. */
  public static void requireHealth(AdminClient admin) {
    StatusResponse status = admin.status().join();
    for (NodeStatus node : admin.nodes().join().getNodesList()) {
      boolean isRetired = node.getDrained() && node.getGroupsCount() == 0 && !node.getController();
      if (!node.getReachable() && !isRetired) {
        throw new UnfitCluster("node " + node.getNode().getNode() + " cannot be reached");
      }
    }
    if (admin.query(-1).join().groups().isEmpty()) {
      throw new UnfitCluster("it has no groups");
    }
    for (GroupStatusMessage group : status.getGroupsList()) {
      if (group.getLeader() == 0) {
        throw new UnfitCluster("group " + group.getGid() + " has no leader");
      }
    }
  }
}
