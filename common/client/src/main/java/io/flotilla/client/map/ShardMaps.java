package io.flotilla.client.map;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.v1.GroupMessage;
import io.flotilla.v1.NodeMessage;
import io.flotilla.v1.ShardEntryMessage;
import io.flotilla.v1.ShardMapMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts shard maps to and from protobuf messages. Pure and thread-safe. */
public final class ShardMaps {
  private ShardMaps() {}

  /** Encodes a map. */
  public static ShardMapMessage encode(ShardMap map) {
    ShardMapMessage.Builder message = ShardMapMessage.newBuilder().setVersion(map.version());
    for (ShardEntry entry : map.shards()) {
      message.addShards(
          ShardEntryMessage.newBuilder()
              .setTarget(entry.target())
              .setOwner(entry.owner())
              .setEpoch(entry.epoch()));
    }
    for (GroupMembers group : map.groups().values()) {
      message.addGroups(encode(group));
    }
    return message.build();
  }

  /** Decodes a map; throws if it is invalid. */
  public static ShardMap decode(ShardMapMessage message) throws InvalidProtocolBufferException {
    if (!KeySlot.isValidShardCount(message.getShardsCount())) {
      throw new InvalidProtocolBufferException("shard count " + message.getShardsCount());
    }

    List<ShardEntry> shards =
        message.getShardsList().stream()
            .map(each -> new ShardEntry(each.getTarget(), each.getOwner(), each.getEpoch()))
            .toList();
    return new ShardMap(message.getVersion(), shards, decode(message.getGroupsList()));
  }

  /**
   * Decodes groups by gid. They share one address for each node, which saves most of their memory.
   */
  static SortedMap<Integer, GroupMembers> decode(List<GroupMessage> messages)
      throws InvalidProtocolBufferException {
    Map<NodeAddress, NodeAddress> addresses = new LinkedHashMap<>();
    TreeMap<Integer, GroupMembers> groups = new TreeMap<>();
    for (GroupMessage message : messages) {
      GroupMembers group = decode(message);
      List<NodeAddress> shared =
          group.nodes().stream()
              .map(node -> addresses.computeIfAbsent(node, first -> first))
              .toList();
      groups.put(group.gid(), group.with(shared, group.replicas()));
    }
    return groups;
  }

  /** Encodes a group. */
  public static GroupMessage encode(GroupMembers group) {
    return GroupMessage.newBuilder()
        .setGid(group.gid())
        .setIncarnation(group.incarnation())
        .addAllNodes(group.nodes().stream().map(ShardMaps::encode).toList())
        .addAllReplicas(group.replicas())
        .addAllFounders(group.founders())
        .build();
  }

  /** Decodes a group; throws if it is invalid. */
  public static GroupMembers decode(GroupMessage group) throws InvalidProtocolBufferException {
    if (group.getGid() < 1 || group.getNodesCount() != group.getReplicasCount()) {
      throw new InvalidProtocolBufferException("group " + group.getGid());
    }
    return new GroupMembers(
        group.getGid(),
        group.getIncarnation(),
        group.getNodesList().stream().map(ShardMaps::decode).toList(),
        group.getReplicasList(),
        group.getFoundersList());
  }

  /** Encodes a node. */
  public static NodeMessage encode(NodeAddress node) {
    return NodeMessage.newBuilder()
        .setNode(node.node())
        .setStore(node.store())
        .setClient(node.client())
        .setPeer(node.peer())
        .build();
  }

  /** Decodes a node. */
  public static NodeAddress decode(NodeMessage node) {
    return new NodeAddress(node.getNode(), node.getStore(), node.getClient(), node.getPeer());
  }
}
