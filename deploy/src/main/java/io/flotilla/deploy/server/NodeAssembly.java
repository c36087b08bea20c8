package io.flotilla.deploy.server;

import io.flotilla.deploy.config.ServerConfig;
import io.flotilla.raft.host.NodeRole;
import io.flotilla.shardctrler.service.ControllerConfig;
import io.flotilla.shardctrler.service.ControllerRole;
import io.flotilla.shardkv.DataRole;
import java.util.ArrayList;
import java.util.List;

/** The roles of a node. Every node gets the controller role, because seats can move to it. */
final class NodeAssembly {
  /** The heap size divided by this is the memory for the tables of data groups. */
  private static final int TABLE_SHARE = 4;

  private NodeAssembly() {}

  static List<NodeRole> roles(ServerConfig config) {
    List<NodeRole> roles = new ArrayList<>();
    roles.add(new ControllerRole(ControllerConfig.DEFAULT));
    if (config.holdsData()) {
      roles.add(new DataRole(Runtime.getRuntime().maxMemory() / TABLE_SHARE));
    }
    return roles;
  }
}
