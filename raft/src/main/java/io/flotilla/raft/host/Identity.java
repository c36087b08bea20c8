package io.flotilla.raft.host;

import io.flotilla.base.shard.NodeAddress;
import java.util.List;

/**
 * Identifies a data directory. Cluster, node and directory each have their own id; addresses
 * identify nothing and may change.
 *
 * @param node node id
 * @param store random id chosen at the directory's first use; a wiped node gets a new one
 * @param cluster cluster id; empty until the node is initialized
 * @param controllers the controller nodes at bootstrap; empty on nodes without that role
 * @param shards number of shards of the cluster; 0 if not known here
 * @param replicas default replicas of a group; 0 if not known here
 * @param admission admission number in the controller's group; 0 for an initial voter, higher after
 *     a lost disk
 * @param seats version of the controller's seat list that admitted this node, so that a delayed
 *     older list cannot remove its replica; 0 for an initial voter
 */
public record Identity(
    int node,
    long store,
    String cluster,
    List<NodeAddress> controllers,
    int shards,
    int replicas,
    int admission,
    long seats) {
  public Identity {
    controllers = List.copyOf(controllers);
  }

  /** The identity of a directory that has just been taken into use. */
  static Identity uninitialized(int node, long store) {
    return new Identity(node, store, "", List.of(), 0, 0, 0, 0);
  }

  /** Whether the node belongs to a cluster. */
  public boolean isBorn() {
    return !cluster.isEmpty();
  }
}
