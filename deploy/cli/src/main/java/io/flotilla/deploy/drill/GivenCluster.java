package io.flotilla.deploy.drill;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.tls.Tls;
import io.flotilla.bench.drill.DrillSite;
import io.flotilla.v1.JoinGroup;
import java.util.List;

/**
 * An existing cluster. A drill may change its configuration but cannot control its processes.
 *
 * @param endpoints client addresses
 * @param tls how clients secure their connections
 * @param model a group of the cluster; groups that join have the same nodes
 */
record GivenCluster(List<String> endpoints, Tls tls, GroupMembers model) implements DrillSite {
  GivenCluster {
    endpoints = List.copyOf(endpoints);
  }

  @Override
  public List<Integer> nodes() {
    return List.of();
  }

  @Override
  public JoinGroup group(int gid) {
    return JoinGroup.newBuilder()
        .setGid(gid)
        .addAllNodes(model.nodes().stream().map(NodeAddress::node).toList())
        .build();
  }
}
