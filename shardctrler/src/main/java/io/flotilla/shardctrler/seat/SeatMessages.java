package io.flotilla.shardctrler.seat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.internal.v1.SeatsRequest;
import io.flotilla.shardctrler.state.Messages;
import io.flotilla.shardctrler.state.Seats;

/**
 * Encodes the seats for the network and for the seats file. Pure.
 */
public final class SeatMessages {
  /** The call that tells a node the seats. */
  public static final String METHOD = "flotilla.internal.v1.Node/Seats";

  private SeatMessages() {}

  /** The request of that call. */
  public static SeatsRequest encode(String cluster, int shards, int featureLevel, Seats seats) {
    return SeatsRequest.newBuilder()
        .setCluster(cluster)
        .setVersion(seats.version())
        .addAllNodes(seats.members().nodes().stream().map(Messages::voter).toList())
        .addAllReplicas(seats.members().replicas())
        .setShards(shards)
        .setFeatureLevel(featureLevel)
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
            message.getNodesList().stream().map(Messages::node).toList(),
            message.getReplicasList(),
            message.getReplicasList());
    return new Seats(message.getVersion(), members);
  }
}
