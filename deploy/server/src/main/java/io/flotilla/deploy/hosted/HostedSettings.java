package io.flotilla.deploy.hosted;

import io.flotilla.base.text.Printable;
import io.flotilla.deploy.config.ConfigException;
import io.flotilla.deploy.config.ConfigReader;
import io.flotilla.deploy.config.Keys;
import io.flotilla.deploy.config.ServerConfig;
import io.flotilla.raft.host.ClusterName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The settings of an embedded node: those of a server, and {@code cluster-id}.
 *
 * <p>That one is no key of servers, which never form a cluster by themselves. Its variable would be
 * FLOTILLA_CLUSTER_ID, which names the cluster of a command, also in a shell that starts another.
 *
 * @param hasAdminPort whether the application has asked for that port
 */
record HostedSettings(ServerConfig config, boolean hasAdminPort) {
  static final String CLUSTER_ID = "cluster-id";

  private static final String WHERE = "settings";
  private static final long MEMORY_MIB_MIN = 16;
  private static final long MEMORY_MIB_MAX = 256;
  private static final int HEAP_SHARE = 4;

  static HostedSettings read(Map<String, String> given) throws ConfigException {
    Map<String, String> values = new TreeMap<>(given);
    long share = (Runtime.getRuntime().maxMemory() / HEAP_SHARE) >> 20;
    values.putIfAbsent(
        Keys.MEMORY.path(), Math.max(MEMORY_MIB_MIN, Math.min(MEMORY_MIB_MAX, share)) + "MiB");
    String id = Optional.ofNullable(values.remove(CLUSTER_ID)).orElse("").strip();
    if (!id.isEmpty()) {
      requireId(id, values.getOrDefault(Keys.CLUSTER.path(), "").strip());
      // A node with a whole id as its cluster's name takes part in no other cluster.
      values.put(Keys.CLUSTER.path(), id);
    }
    List<ServerConfig> nodes = ConfigReader.nodesOf(WHERE, values);
    if (nodes.size() > 1) {
      throw wrong("an embedded node has no siblings; remove 'node.count' and 'node.siblings'");
    }
    return new HostedSettings(nodes.get(0), values.containsKey(Keys.LISTEN_ADMIN.path()));
  }

  /** The id of the only cluster that the node may belong to. */
  Optional<String> clusterId() {
    return Optional.of(config.cluster()).filter(ClusterName::isId);
  }

  /** Client addresses by node id. A node that lists no controller is the only one. */
  SortedMap<Integer, String> controllers() {
    SortedMap<Integer, String> addresses = new TreeMap<>();
    config.controllers().forEach((id, address) -> addresses.put(id, address.toString()));
    if (addresses.isEmpty()) {
      addresses.put(config.node(), config.advertised().client());
    }
    return addresses;
  }

  private static void requireId(String id, String name) {
    if (!ClusterName.isId(id)) {
      throw wrong(
          "'cluster-id' must be a whole id, as in flotilla-7a288d-b0303837, not '"
              + Printable.of(id)
              + "'; leave it out at the first start");
    }
    Optional<String> mismatch = ClusterName.mismatch(name, id);
    if (mismatch.isPresent()) {
      throw wrong(mismatch.get() + " in 'cluster-id'");
    }
  }

  private static IllegalArgumentException wrong(String problem) {
    return new IllegalArgumentException(WHERE + ": " + problem);
  }
}
