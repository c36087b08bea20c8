package io.flotilla.shardkv.redis.port;

import io.flotilla.base.shard.KeySlot;
import io.flotilla.internal.v1.RedisNode;
import io.flotilla.shardkv.redis.port.Topology.Range;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Shows a {@link Topology} in the forms of Redis Cluster. Every node is a master and none is a
 * replica, because libraries keep one role for each address.
 */
final class ClusterCommands {
  private ClusterCommands() {}

  static Reply execute(Topology topology, Request request) {
    return switch (request.keyword(1) + "/" + request.size()) {
      case "slots/2" ->
          new Reply.Array(topology.ranges().stream().map(ClusterCommands::slots).toList());
      case "shards/2" -> shards(topology);
      case "nodes/2" -> nodes(topology);
      case "info/2" -> info(topology);
      case "myid/2" -> Reply.of(id(topology.self()));
      case "replicas/3", "slaves/3" -> replicas(topology, request);
      case "keyslot/3" -> Reply.of(KeySlot.slot(request.word(2)));
      default ->
          ConnectionCommands.unknownSubcommand(
              request, "CLUSTER SLOTS, SHARDS, NODES, REPLICAS, INFO, MYID and KEYSLOT");
    };
  }

  static String address(RedisNode node) {
    return node.getHost() + ":" + node.getPort();
  }

  private static String id(RedisNode node) {
    return String.format(Locale.ROOT, "%040d", node.getNode());
  }

  private static Reply slots(Range range) {
    RedisNode node = range.master();
    return Reply.array(
        Reply.of(range.first()),
        Reply.of(range.last()),
        Reply.array(
            Reply.of(node.getHost()), Reply.of(node.getPort()), Reply.of(id(node)), Reply.pairs()));
  }

  private static Reply shards(Topology topology) {
    List<Range> ranges = topology.ranges();
    List<Reply> shards = new ArrayList<>();
    for (RedisNode node : topology.nodes()) {
      List<Reply> bounds = new ArrayList<>();
      for (Range range : rangesOf(node, ranges)) {
        bounds.add(Reply.of(range.first()));
        bounds.add(Reply.of(range.last()));
      }
      shards.add(
          Reply.pairs(
              Reply.of("slots"),
              new Reply.Array(bounds),
              Reply.of("nodes"),
              Reply.array(describe(node))));
    }
    return new Reply.Array(shards);
  }

  private static Reply describe(RedisNode node) {
    return Reply.pairs(
        Reply.of("id"),
        Reply.of(id(node)),
        Reply.of("port"),
        Reply.of(node.getPort()),
        Reply.of("ip"),
        Reply.of(node.getHost()),
        Reply.of("endpoint"),
        Reply.of(node.getHost()),
        Reply.of("role"),
        Reply.of("master"),
        Reply.of("replication-offset"),
        Reply.of(0),
        Reply.of("health"),
        Reply.of("online"));
  }

  private static Reply nodes(Topology topology) {
    List<Range> ranges = topology.ranges();
    StringBuilder lines = new StringBuilder();
    for (RedisNode node : topology.nodes()) {
      lines
          .append(id(node) + " " + address(node) + "@0 ")
          .append(node.getNode() == topology.self().getNode() ? "myself,master" : "master")
          .append(" - 0 0 " + node.getNode() + " connected");
      for (Range range : rangesOf(node, ranges)) {
        lines.append(
            " " + range.first() + (range.last() > range.first() ? "-" + range.last() : ""));
      }
      lines.append('\n');
    }
    return new Reply.Verbatim(lines.toString());
  }

  private static Reply replicas(Topology topology, Request request) {
    return topology.nodes().stream().map(ClusterCommands::id).anyMatch(request.text(2)::equals)
        ? Reply.array()
        : Reply.error("Unknown node " + request.quoted(2));
  }

  private static Reply info(Topology topology) {
    return new Reply.Verbatim(
        ServerCommands.lines(
            "cluster_state:ok",
            "cluster_slots_assigned:" + KeySlot.SLOTS,
            "cluster_slots_ok:" + KeySlot.SLOTS,
            "cluster_slots_pfail:0",
            "cluster_slots_fail:0",
            "cluster_known_nodes:" + topology.nodes().size(),
            "cluster_size:" + topology.nodes().size(),
            "cluster_current_epoch:" + topology.version(),
            "cluster_my_epoch:" + topology.self().getNode()));
  }

  private static List<Range> rangesOf(RedisNode node, List<Range> ranges) {
    return ranges.stream().filter(range -> range.master().getNode() == node.getNode()).toList();
  }
}
