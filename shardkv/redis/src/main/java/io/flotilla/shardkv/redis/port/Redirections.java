package io.flotilla.shardkv.redis.port;

import io.flotilla.internal.v1.RedisNode;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Masters;
import io.flotilla.shardkv.redis.RedisCommands;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Chooses the nodes to which one connection may be sent. phpredis reads the slots only once, and
 * crashes at a redirection to a node that had none then. So a client that has not introduced
 * itself, as phpredis does not, is sent only to the nodes that were alive when it connected.
 *
 * <p>Such a client never learns of the other nodes, and so leaves them out of KEYS and SCAN. The
 * first live node that it knows lists their keys instead. DBSIZE does not count them, because the
 * client may have learned of them on another connection.
 *
 * <p>Any other client may or may not have learned of them. SCAN may repeat keys, so it covers
 * theirs in that case too. KEYS and DBSIZE must not, so they log a warning. Owned by the loop.
 */
final class Redirections implements Masters {
  private static final List<String> GREETINGS = List.of("client", "cluster", "hello", "info");

  private static final List<String> NAMING_MASTERS =
      List.of("cluster|nodes", "cluster|shards", "cluster|slots");
  private static final List<String> LISTINGS = List.of("dbsize", "keys");
  private static final String INEXACT =
      "a Redis cluster client has called KEYS or DBSIZE after a change of the masters, so its total"
          + " may miss keys; use SCAN, or standalone mode";

  private final Topology topology;
  private final Warnings warnings;
  private List<Integer> known = List.of();
  private boolean isIntroduced;
  private boolean hasWarned;

  Redirections(Topology topology, Warnings warnings) {
    this.warnings = warnings;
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

  /** Sees a command without keys just before it runs, when the topology is fresh. */
  void beforeKeyless(Request request) {
    String name = RedisCommands.nameOf(request);
    if (NAMING_MASTERS.contains(name)) {
      remember();
    } else if (LISTINGS.contains(name) && isInDoubt() && !hasWarned) {
      hasWarned = true;
      warnings.warn(INEXACT);
    }
  }

  private boolean isInDoubt() {
    return topology.haveMastersChanged()
        || !topology.shardsOf(master -> !known.contains(master)).isEmpty();
  }

  /** The node to which the client should turn. Without one, this node serves the slot. */
  Optional<RedisNode> target(int slot) {
    return topology.redirect(slot).filter(node -> knows(node.getNode()));
  }

  private boolean knows(int node) {
    return isIntroduced || known.contains(node);
  }

  /** Whether this node lists the keys of a master that the client may not know. */
  private boolean standsInFor(int master) {
    return !known.contains(master)
        && topology.nodes().stream()
            .map(RedisNode::getNode)
            .filter(known::contains)
            .findFirst()
            .equals(Optional.of(topology.self().getNode()));
  }

  @Override
  public boolean hasShard(int shard) {
    return topology.hasShard(shard);
  }

  @Override
  public BitSet slots() {
    return topology.slotsOf(
        master -> master == topology.self().getNode() || (!isIntroduced && standsInFor(master)));
  }

  @Override
  public void beginScan(Consumer<Share> then) {
    topology.beginScan(own -> then.accept(new Widened(own, topology.shardsOf(this::standsInFor))));
  }

  private record Widened(Share own, BitSet further) implements Share {
    @Override
    public boolean covers(int shard) {
      return own.covers(shard) || further.get(shard);
    }

    @Override
    public void renew() {
      own.renew();
    }
  }
}
