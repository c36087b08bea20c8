package io.flotilla.bench.simulation.cluster;

import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/** Reports the state machine of each replica of a data group once, before it applies an entry. */
public final class OpenedMachines {
  private final BiConsumer<ClusterNode, KvMachine> listener;
  private final Set<KvMachine> known = new LinkedHashSet<>();
  private final long[] tasksByNode;

  private OpenedMachines(int nodes, BiConsumer<ClusterNode, KvMachine> listener) {
    this.listener = listener;
    this.tasksByNode = new long[nodes + 1];
  }

  /** Those that are open now are reported after the next event. */
  public static void report(SimCluster cluster, BiConsumer<ClusterNode, KvMachine> listener) {
    OpenedMachines machines = new OpenedMachines(cluster.nodes().size(), listener);
    cluster.simulation().afterEveryEvent(() -> cluster.nodes().forEach(machines::look));
  }

  private void look(ClusterNode node) {
    if (tasksByNode[node.id()] == node.process().tasks()) {
      return;
    }
    tasksByNode[node.id()] = node.process().tasks();
    for (OpenGroup group : node.state().map(NodeState::groups).orElse(List.of())) {
      if (known.add(group.machine())) {
        listener.accept(node, group.machine());
      }
    }
  }
}
