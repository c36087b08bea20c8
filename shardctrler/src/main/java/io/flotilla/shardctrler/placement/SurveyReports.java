package io.flotilla.shardctrler.placement;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.internal.v1.LinksResponse;
import io.flotilla.internal.v1.ProfileResponse;
import io.flotilla.internal.v1.ReplicaStatus;
import io.flotilla.internal.v1.ReplicasResponse;
import io.flotilla.shardctrler.planner.ClusterLoad;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The responses of the nodes to one survey, by node. */
public record SurveyReports(
    SortedMap<Integer, ProfileResponse> profiles,
    SortedMap<Integer, ReplicasResponse> replicas,
    SortedMap<Integer, LinksResponse> links) {
  /** Whether the node responded with its registered store and a working disk. */
  boolean responds(NodeAddress node) {
    return profile(node.node()).getStore() == node.store() && !profile(node.node()).getDiskFailed();
  }

  ProfileResponse profile(int node) {
    return profiles.getOrDefault(node, ProfileResponse.getDefaultInstance());
  }

  /** Whether {@code from} reports that it exchanges Raft messages with {@code to}. */
  boolean reaches(int from, int to) {
    LinksResponse reported = links.get(from);
    return reported != null && !reported.getDownList().contains(to);
  }

  /** Whether every replica of the group follows {@code leader}, and its node has answered it. */
  boolean isLinked(GroupMembers group, int leader) {
    List<Integer> unconfirmed =
        links.getOrDefault(leader, LinksResponse.getDefaultInstance()).getUnconfirmedList();
    SortedMap<Integer, ReplicaStatus> found = replicasOf(group);
    return group.nodeIds().stream()
        .allMatch(node ->
            found.getOrDefault(node, ReplicaStatus.getDefaultInstance()).getLeaderNode() == leader
                && !unconfirmed.contains(node));
  }

  /** The replicas of the group that were reported, by node. */
  SortedMap<Integer, ReplicaStatus> replicasOf(GroupMembers group) {
    TreeMap<Integer, ReplicaStatus> found = new TreeMap<>();
    for (int node : group.nodeIds()) {
      replicas.getOrDefault(node, ReplicasResponse.getDefaultInstance()).getReplicasList().stream()
          .filter(
              each -> each.getGid() == group.gid() && each.getIncarnation() == group.incarnation())
          .forEach(each -> found.put(node, each));
    }
    return found;
  }

  /** The load of the shards and nodes. */
  public ClusterLoad load(ShardMap map) {
    return LoadSum.of(map, replicas);
  }

  /** How much of a group has arrived on a node. */
  long bytesOn(int node, int gid) {
    return replicas
        .getOrDefault(node, ReplicasResponse.getDefaultInstance())
        .getReplicasList()
        .stream()
        .filter(each -> each.getGid() == gid)
        .mapToLong(each -> Math.max(each.getReceivedBytes(), each.getFileBytes()))
        .sum();
  }

  /** Whether every group that owns shards is known to store no row. */
  public boolean showNoData(ShardMap map) {
    return map.groups().values().stream()
        .filter(group -> map.shards().stream().anyMatch(shard -> shard.owner() == group.gid()))
        .map(group -> replicasOf(group).values())
        .allMatch(
            found -> !found.isEmpty() && found.stream().allMatch(each -> each.getRows() == 0));
  }
}
