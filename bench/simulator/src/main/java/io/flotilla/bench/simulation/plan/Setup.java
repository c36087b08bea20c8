package io.flotilla.bench.simulation.plan;

import io.flotilla.bench.simulation.cluster.ClusterConfig;
import io.flotilla.raft.RaftConfig;
import io.flotilla.shardctrler.placement.PlacementConfig;
import io.flotilla.shardctrler.service.ControllerConfig;
import io.flotilla.shardkv.rules.MoveSizes;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.sim.plan.Plan;
import io.flotilla.v1.JoinGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The cluster on which a plan begins.
 *
 * @param zones the nodes take these in turn, also added ones; a name may be empty
 * @param groups the nodes of each group
 * @param dataBytes how much is written before the clients start
 * @param timing what a node runs with once the plan has changed the given settings
 */
public record Setup(
    List<String> zones,
    int nodes,
    int replicas,
    int shards,
    List<JoinGroup> groups,
    long dataBytes,
    PlacementConfig placement,
    Function<Map<String, String>, RaftConfig> timing) {
  /** Each seed writes the data again, so more would cost too much time. */
  public static final long DATA_BYTES_MAX = 1 << 20;

  /** The cluster that a real drill would start, with no more than {@link #DATA_BYTES_MAX}. */
  public static Setup of(
      Plan.Cluster shape,
      PlacementConfig placement,
      Function<Map<String, String>, RaftConfig> timing) {
    List<JoinGroup> groups = new ArrayList<>();
    for (List<Integer> nodes : shape.firstGroups()) {
      groups.add(JoinGroup.newBuilder().setGid(groups.size() + 1).addAllNodes(nodes).build());
    }
    return new Setup(
        shape.zones().isEmpty() ? List.of("") : shape.zones(),
        shape.nodes(),
        shape.replicas(),
        shape.shards(),
        groups,
        Math.min(shape.dataBytes(), DATA_BYTES_MAX),
        placement,
        timing);
  }

  /** Only the log's files are smaller than a server's, because the disks are in memory. */
  ClusterConfig config() {
    return new ClusterConfig(
        nodes,
        0,
        replicas,
        shards,
        timing.apply(Collections.emptyMap()),
        ClusterConfig.smallest().wal(),
        ControllerConfig.DEFAULT.with(placement),
        MoveSizes.DEFAULT,
        StoreSizes.DEFAULT);
  }
}
