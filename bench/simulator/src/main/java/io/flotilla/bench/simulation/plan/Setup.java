package io.flotilla.bench.simulation.plan;

import io.flotilla.bench.simulation.cluster.ClusterConfig;
import io.flotilla.raft.RaftConfig;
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
 * @param zones the zone of each node from id 1 on, or an empty name; added nodes repeat this order
 * @param groups the nodes of each group
 * @param timing what a node runs with once the plan has changed the given settings
 */
public record Setup(
    List<String> zones,
    int replicas,
    int shards,
    List<JoinGroup> groups,
    Function<Map<String, String>, RaftConfig> timing) {
  /** Deals the replicas to the nodes in turn, as a drill's own cluster does. */
  public static Setup of(Plan.Cluster shape, Function<Map<String, String>, RaftConfig> timing) {
    List<JoinGroup> groups = new ArrayList<>();
    for (int index = 0; index < shape.groups(); index++) {
      JoinGroup.Builder group = JoinGroup.newBuilder().setGid(index + 1);
      for (int replica = 0; replica < shape.replicas(); replica++) {
        group.addNodes((index * shape.replicas() + replica) % shape.nodes() + 1);
      }
      groups.add(group.build());
    }
    return new Setup(
        Collections.nCopies(shape.nodes(), ""), shape.replicas(), shape.shards(), groups, timing);
  }

  /** Only the log's files are smaller than a server's, because the disks are in memory. */
  ClusterConfig config() {
    return new ClusterConfig(
        zones.size(),
        0,
        replicas,
        shards,
        timing.apply(Collections.emptyMap()),
        ClusterConfig.smallest().wal(),
        ControllerConfig.DEFAULT,
        MoveSizes.DEFAULT,
        StoreSizes.DEFAULT);
  }
}
