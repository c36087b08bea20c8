package io.flotilla.shardkv.redis.port;

import io.flotilla.base.rpc.HostPort;
import io.flotilla.base.rpc.LoopServer;
import io.flotilla.base.rpc.Replies;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.internal.v1.RedisNode;
import io.flotilla.internal.v1.RedisNodeRequest;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.host.Seams;
import io.flotilla.shardkv.service.OpenGroup;
import io.flotilla.shardkv.service.Operations;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Knows which node a cluster client should ask for a slot. The shard map has neither leaders nor
 * Redis addresses, so a survey asks the other nodes for them whenever a client needs them.
 *
 * <p>It may be wrong without harm, because every node can execute every command. So it names only
 * nodes that have just answered, and a node that cannot name the leader serves the client itself.
 * Owned by the loop.
 */
final class Topology {
  private static final String DESCRIBE = "flotilla.internal.v1.RedisCluster/Describe";
  private static final long SURVEY_NANOS_MAX = 500_000_000;

  /** A client asks again at once after a failure, and should soon learn of a new leader. */
  private static final long FRESH_NANOS = 200_000_000;

  /** Neighbouring slots with one master. Both ends are inclusive. */
  record Range(int first, int last, RedisNode master) {}

  private record Claim(int node, long term) {}

  private final Seams seams;
  private final EventLoop loop;
  private final Operations operations;
  private final RedisNode self;
  private final List<Runnable> waiting = new ArrayList<>();
  private final TreeMap<Integer, RedisNode> nodes = new TreeMap<>();
  private final TreeMap<Integer, Claim> claims = new TreeMap<>();
  private OptionalLong surveyedNanos = OptionalLong.empty();
  private boolean isWithdrawn;

  Topology(Seams seams, Operations operations, int node, HostPort address) {
    this.seams = seams;
    this.loop = seams.loop();
    this.operations = operations;
    // Redis writes an IPv6 address without brackets.
    String host = address.host().replaceAll("[\\[\\]]", "");
    this.self = RedisNode.newBuilder().setNode(node).setHost(host).setPort(address.port()).build();
    nodes.put(node, self);
  }

  void bind() {
    new LoopServer(loop, seams.server())
        .bind(
            DESCRIBE,
            (call, reply) -> {
              if (isWithdrawn) {
                reply.fail(new RpcFailure(RpcFailure.Code.UNAVAILABLE, "this node is stopping"));
              } else {
                reply.answer(describe().toByteString());
              }
            });
  }

  /** Makes the other nodes stop sending clients here. */
  void withdraw() {
    isWithdrawn = true;
  }

  RedisNode self() {
    return self;
  }

  /** This node, and those that have answered the last survey. */
  Collection<RedisNode> nodes() {
    return nodes.values();
  }

  long version() {
    return operations.map().map(ShardMap::version).orElse(0L);
  }

  boolean isFresh() {
    return surveyedNanos.isPresent() && loop.nanoTime() - surveyedNanos.getAsLong() < FRESH_NANOS;
  }

  /** Runs {@code then} in a later task, after a survey. */
  void refresh(Runnable then) {
    waiting.add(then);
    if (waiting.size() == 1) {
      loop.execute(() -> new Survey().start());
    }
  }

  /**
   * Whether this node leads the group that has the slot, or that is to get it. The source of a move
   * may learn of its end first, and the two must not send a client back and forth.
   */
  boolean isLedHere(int slot) {
    ShardEntry shard = entryOf(slot);
    return leads(shard.owner()) || leads(shard.target());
  }

  /** The other node that leads the slot's group, if it is known and takes cluster clients. */
  Optional<RedisNode> redirect(int slot) {
    return leaderOf(entryOf(slot).owner()).filter(leader -> leader.getNode() != self.getNode());
  }

  /** Whether {@link #ranges} gives the slot to this node. */
  boolean hasSlot(int slot) {
    return masterOf(entryOf(slot).owner()).getNode() == self.getNode();
  }

  /** All slots, without a hole, because some libraries refuse to work with one. */
  List<Range> ranges() {
    int step = KeySlot.SLOTS / operations.map().map(ShardMap::shardCount).orElse(1);
    List<Range> ranges = new ArrayList<>();
    for (int slot = 0; slot < KeySlot.SLOTS; slot += step) {
      RedisNode master = masterOf(entryOf(slot).owner());
      boolean continues =
          slot > 0 && ranges.get(ranges.size() - 1).master.getNode() == master.getNode();
      int first = continues ? ranges.remove(ranges.size() - 1).first : slot;
      ranges.add(new Range(first, slot + step - 1, master));
    }
    return ranges;
  }

  /** All nodes choose the same substitute for a missing leader. */
  private RedisNode masterOf(int gid) {
    return leaderOf(gid)
        .or(
            () ->
                operations.map().map(map -> map.groups().get(gid)).stream()
                    .flatMap(group -> group.nodeIds().stream())
                    .map(nodes::get)
                    .filter(Objects::nonNull)
                    .findFirst())
        .orElseGet(() -> nodes.firstEntry().getValue());
  }

  /** A replica here knows better than a survey. */
  private Optional<RedisNode> leaderOf(int gid) {
    return operations
        .group(gid)
        .map(group -> group.raft().status().leader())
        .or(() -> Optional.ofNullable(claims.get(gid)).map(Claim::node))
        .map(nodes::get);
  }

  private boolean leads(int gid) {
    return operations.group(gid).filter(OpenGroup::isLedHere).isPresent();
  }

  private ShardEntry entryOf(int slot) {
    return operations
        .map()
        .map(map -> map.shard(slot / (KeySlot.SLOTS / map.shardCount())))
        .orElse(ShardEntry.NONE);
  }

  private RedisNode describe() {
    RedisNode.Builder node = self.toBuilder();
    for (OpenGroup group : operations.groups()) {
      GroupStatus status = group.raft().status();
      if (status.isLeader()) {
        node.addLeadsBuilder().setGid(group.raft().id().gid()).setTerm(status.term());
      }
    }
    return node.build();
  }

  private final class Survey {
    private final List<RedisNode> answers = new ArrayList<>();
    private int open = 1;

    void start() {
      TreeMap<Integer, String> others = new TreeMap<>();
      for (GroupMembers group :
          operations.map().map(map -> map.groups().values()).orElse(List.of())) {
        group.nodes().forEach(node -> others.put(node.node(), node.client()));
      }
      others.remove(self.getNode());
      open += others.size();
      others.values().forEach(this::ask);
      ended(Optional.of(describe()));
    }

    private void ask(String address) {
      seams
          .rpc()
          .ask(
              address,
              DESCRIBE,
              RedisNodeRequest.getDefaultInstance().toByteString(),
              SURVEY_NANOS_MAX,
              Replies.parsing(
                  RedisNode.parser(),
                  node -> loop.execute(() -> ended(Optional.of(node))),
                  failure -> loop.execute(() -> ended(Optional.empty()))));
    }

    private void ended(Optional<RedisNode> answer) {
      answer.ifPresent(answers::add);
      if (--open > 0) {
        return;
      }
      nodes.clear();
      claims.clear();
      answers.forEach(this::adopt);
      surveyedNanos = OptionalLong.of(loop.nanoTime());
      List<Runnable> ready = List.copyOf(waiting);
      waiting.clear();
      ready.forEach(Runnable::run);
    }

    private void adopt(RedisNode node) {
      nodes.put(node.getNode(), node);
      for (RedisNode.Lead lead : node.getLeadsList()) {
        claims.merge(
            lead.getGid(),
            new Claim(node.getNode(), lead.getTerm()),
            (one, other) -> one.term > other.term ? one : other);
      }
    }
  }
}
