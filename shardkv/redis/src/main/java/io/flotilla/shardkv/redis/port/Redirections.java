package io.flotilla.shardkv.redis.port;

import io.flotilla.internal.v1.RedisNode;
import io.flotilla.shardkv.redis.Command;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the nodes to which one connection may be sent. phpredis reads the slots only once, and
 * crashes at a redirection to a node that had none then. So a client that has not introduced
 * itself, as phpredis does not, is sent only to the nodes that were alive when it connected. Owned
 * by the loop.
 */
final class Redirections {
  private static final List<String> GREETINGS = List.of("client", "cluster", "hello", "info");

  private final Topology topology;
  private List<Integer> known = List.of();
  private boolean isIntroduced;

  Redirections(Topology topology) {
    this.topology = topology;
    if (topology.isFresh()) {
      remember();
    } else {
      topology.refresh(this::remember);
    }
  }

  private void remember() {
    known = topology.nodes().stream().map(RedisNode::getNode).toList();
  }

  void note(Command command) {
    isIntroduced |= GREETINGS.contains(command.name());
  }

  /** The node to which the client should turn. Without one, this node serves the slot. */
  Optional<RedisNode> target(int slot) {
    return topology.redirect(slot).filter(node -> isIntroduced || known.contains(node.getNode()));
  }
}
