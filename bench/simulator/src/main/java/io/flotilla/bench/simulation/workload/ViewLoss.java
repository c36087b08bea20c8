package io.flotilla.bench.simulation.workload;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.client.FlotillaException.Code;

/**
 * The only failure of a view on a cluster without faults. docs/use/transactions.md: it ends if a
 * node "loses the replica", and placement goes on moving replicas after the repair.
 */
public final class ViewLoss {
  private final SimCluster cluster;
  private final ShardMap before;

  /** The view is opened after this. */
  public ViewLoss(SimCluster cluster) {
    this.cluster = cluster;
    this.before = cluster.knownMap().orElseThrow();
  }

  /** Whether the view has ended, and a group has had other members meanwhile. */
  public boolean explains(Throwable failure) {
    return WorkloadClient.codeOf(failure) == Code.TOO_OLD
        && !cluster.knownMap().orElseThrow().hasSameGroups(before);
  }
}
