package io.flotilla.deploy.server;

import io.flotilla.deploy.config.ServerConfig;
import io.flotilla.raft.host.NodeRole;
import io.flotilla.shardctrler.service.ControllerConfig;
import io.flotilla.shardctrler.service.ControllerRole;
import io.flotilla.shardctrler.users.LocalUsers;
import io.flotilla.shardkv.DataRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The roles of a node. Every node gets the controller role, because seats can move to it. */
final class ServerRoles {
  /** The heap size divided by this is the memory for the tables of data groups. */
  private static final int TABLE_SHARE = 4;

  private ServerRoles() {}

  static List<NodeRole> roles(ServerConfig config, Monitoring monitoring, LocalUsers users) {
    List<NodeRole> roles = new ArrayList<>();
    ControllerRole controller =
        new ControllerRole(
            ControllerConfig.DEFAULT.with(config.placement()), config.tls().map(any -> users));
    roles.add(controller);
    Optional<DataRole> data =
        config.holdsData()
            ? Optional.of(new DataRole(Runtime.getRuntime().maxMemory() / TABLE_SHARE))
            : Optional.empty();
    data.ifPresent(roles::add);
    roles.add(monitoring.watching(controller, data));
    return roles;
  }
}
