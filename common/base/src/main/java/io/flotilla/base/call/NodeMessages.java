package io.flotilla.base.call;

import io.flotilla.base.shard.NodeAddress;
import io.flotilla.internal.v1.HelloResponse;
import io.flotilla.internal.v1.Voter;

/** Converts between a {@link NodeAddress} and the internal messages that carry one. */
public final class NodeMessages {
  private NodeMessages() {}

  /** Encodes a node's address. */
  public static Voter voter(NodeAddress node) {
    return Voter.newBuilder()
        .setNode(node.node())
        .setStore(node.store())
        .setClient(node.client())
        .setPeer(node.peer())
        .build();
  }

  /** Decodes a node's address. */
  public static NodeAddress node(Voter voter) {
    return new NodeAddress(voter.getNode(), voter.getStore(), voter.getClient(), voter.getPeer());
  }

  /** The address of the node that has sent {@code hello}. */
  public static NodeAddress sender(HelloResponse hello) {
    return new NodeAddress(hello.getNode(), hello.getStore(), hello.getClient(), hello.getPeer());
  }
}
