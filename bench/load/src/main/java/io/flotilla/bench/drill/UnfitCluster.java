package io.flotilla.bench.drill;

import io.flotilla.client.AdminClient;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.NodeStatus;
import io.flotilla.v1.StatusResponse;
import java.util.Optional;

/** Says why a drill does not begin on a user's cluster. */
public final class UnfitCluster extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UnfitCluster(String reason) {
    super("the cluster is not fit for a drill: " + reason);
  }

  /** Refuses a cluster that has a fault already. */
  public static void requireHealth(AdminClient admin) {
    Optional<String> fault = faultOf(admin);
    if (fault.isPresent()) {
      throw new UnfitCluster(fault.get());
    }
  }

  static Optional<String> faultOf(AdminClient admin) {
    StatusResponse status = admin.status().join();
    for (NodeStatus node : admin.nodes().join().getNodesList()) {
      boolean isRetired = node.getDrained() && node.getGroupsCount() == 0 && !node.getController();
      if (!node.getReachable() && !isRetired) {
        return Optional.of("node " + node.getNode().getNode() + " cannot be reached");
      }
    }
    if (admin.query(-1).join().groups().isEmpty()) {
      return Optional.of("it has no groups");
    }
    for (GroupStatusMessage group : status.getGroupsList()) {
      if (group.getLeader() == 0) {
        return Optional.of("group " + group.getGid() + " has no leader");
      }
    }
    return Optional.empty();
  }
}
