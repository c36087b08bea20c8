package io.flotilla.deploy.server.os;

import io.flotilla.deploy.config.ProcessConfig;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The cores of a machine, and how many servers share them. One thread runs all groups of a node, so
 * a large machine with one node is mostly idle, and nothing but its throughput would show that.
 *
 * @param count what this process may use, after a container's limit and the CPU affinity
 * @param servers the running servers, which are taken to be of one size
 * @param isPod whether Kubernetes shares the machine by requests, which a process cannot see
 */
public record Cores(int count, int servers, boolean isPod) {
  private static final int CORES_A_NODE_USES = 2;
  private static final String SERVER = "io.flotilla.deploy.cli.Flotilla server ";

  /** Looks at this machine and its processes. */
  public static Cores here(Map<String, String> env) {
    try (Stream<ProcessHandle> all = ProcessHandle.allProcesses()) {
      long servers =
          all.filter(each -> each.info().commandLine().orElse("").contains(SERVER)).count();
      return new Cores(
          Runtime.getRuntime().availableProcessors(),
          (int) servers,
          env.containsKey("KUBERNETES_SERVICE_HOST"));
    }
  }

  /** Three nodes for every four cores, which leaves room for their background threads. */
  public static int nodesFor(int cores) {
    return (int) Math.max(1, Math.min(ProcessConfig.NODES_MAX, 3L * cores / 4));
  }

  /** What to change, if most cores stay unused by a server with this many nodes. */
  public Optional<String> advice(int nodes) {
    int share = count / Math.max(1, servers);
    int used = CORES_A_NODE_USES * nodes;
    if (isPod || share <= 2 * used || nodes >= nodesFor(share)) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            Locale.ROOT,
            "most cores stay unused, because this server can use only about %d of %d;"
                + " raise node.count to up to %d, or set 'cores' in the inventory",
            used,
            count,
            nodesFor(share)));
  }
}
