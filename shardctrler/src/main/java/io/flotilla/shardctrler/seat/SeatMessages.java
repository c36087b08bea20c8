package io.flotilla.shardctrler.seat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.call.NodeMessages;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.internal.v1.RegisterRequest;
import io.flotilla.internal.v1.SeatsRequest;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.shardctrler.state.Seats;

/** Encodes the seats, for the network and the seats file, and a node's registration. Pure. */
public final class SeatMessages {
  private SeatMessages() {}

  /** The request that tells a node the seats. */
  public static SeatsRequest encode(String cluster, int shards, int featureLevel, Seats seats) {
    return SeatsRequest.newBuilder()
        .setCluster(cluster)
        .setVersion(seats.version())
        .addAllNodes(seats.members().nodes().stream().map(NodeMessages::voter).toList())
        .addAllReplicas(seats.members().replicas())
        .setShards(shards)
        .setFeatureLevel(featureLevel)
        .build();
  }

  /** Describes {@code node}, for its registration and for its report to a rebuild. */
  public static RegisterRequest registration(NodeAccess node) {
    return RegisterRequest.newBuilder()
        .setNode(NodeMessages.voter(node.self()))
        .setCluster(node.identity().cluster())
        .setZone(node.config().zone())
        .setProcess(node.config().process())
        .setWithoutData(!node.config().holdsData())
        .setFeatureLevel(node.config().featureLevel())
        .build();
  }

  static Seats decode(SeatsRequest message) throws InvalidProtocolBufferException {
    if (message.getNodesCount() != message.getReplicasCount()) {
      throw new InvalidProtocolBufferException("seats without numbers");
    }
    GroupMembers members =
        new GroupMembers(
            Seats.GID,
            Seats.incarnationOf(message.getVersion()),
            message.getNodesList().stream().map(NodeMessages::node).toList(),
            message.getReplicasList(),
            message.getReplicasList());
    return new Seats(message.getVersion(), members);
  }
}
