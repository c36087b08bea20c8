package io.flotilla.client;

import io.flotilla.base.shard.ShardMap;
import java.util.List;
import java.util.Optional;

/**
 * The cluster that a client uses. After a restart, the client goes on from here. It does not choose
 * again, because its endpoints may be gone by now, or belong to another cluster.
 *
 * @param endpoints those that are known to belong to that cluster
 * @param lineage empty for a client that follows no successor
 */
record Whereabouts(
    String cluster, ShardMap map, List<String> endpoints, Optional<ClusterLineage> lineage) {}
