package io.flotilla.raft.host;

import io.flotilla.base.shard.NodeAddress;
import java.util.List;

/**
 * Whose data directory this is. The cluster it belongs to, the node and the directory itself are
 * different things with different ids; addresses are none of them and may change.
 *
 * @param node node id
 * @param store drawn when the directory was first used: a wiped node is another store
 * @param cluster cluster id; empty until the node is born
 * @param controllers the nodes of the controller's group as of its birth; empty on nodes without
 *     that role
 * @param shards number of shards of the cluster; 0 if not known here
 * @param replicas default replicas of a group; 0 if not known here
 * @param admission by which the node came to the controller's group: 0 for a first voter, another
 *     one if its disk was lost since
 * @param seats version of the word on who holds the controller by which it came there; 0 for a
 *     first voter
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
