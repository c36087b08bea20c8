package io.flotilla.client.call;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.host.ClientSeams;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** One link per node, opened on demand. Owned by the loop. */
final class NodeStreams {
  private final ClientSeams seams;
  private final NodeStream.Listener listener;
  private final TreeMap<String, NodeLink> links = new TreeMap<>();
  private final List<String> endpoints;
  private final Supplier<String> cluster;
  private final Reachability reachability;

  /** Index of the endpoint that forwards to hidden nodes. */
  private int forwarder;

  /** The list of {@code endpoints} changes when the client goes to another cluster. */
  NodeStreams(
      ClientSeams seams,
      List<String> endpoints,
      Supplier<String> cluster,
      NodeStream.Listener listener) {
    this.seams = seams;
    this.endpoints = endpoints;
    this.cluster = cluster;
    this.reachability = new Reachability(endpoints);
    this.listener = listener;
  }

  /** The stream for calls to {@code address}: to that node, or to an endpoint if it is hidden. */
  NodeStream to(String address) {
    if (!reachability.isHidden(address)) {
      return direct(address);
    }
    if (reachability.isRetryDue(address, seams.loop().nanoTime())) {
      direct(address);
    }
    return direct(endpoints.get(forwarder % endpoints.size()));
  }

  /** A call that {@code stream} was to forward got no answer, so the next endpoint is tried. */
  void notForwarded(NodeStream stream) {
    if (stream.address.equals(endpoints.get(forwarder % endpoints.size()))) {
      forwarder = (forwarder + 1) % endpoints.size();
    }
  }

  /** The failed connections to members of {@code group}, as a message suffix. */
  String failuresOf(GroupMembers group) {
    return group.nodes().stream()
        .flatMap(node -> reachability.failureOf(node.client()).stream())
        .map(failure -> ", " + failure)
        .collect(Collectors.joining());
  }

  /** The stream to {@code address}, reopened if it has ended. */
  private NodeStream direct(String address) {
    NodeLink link = links.get(address);
    if (link == null) {
      link = new NodeLink(seams.loop(), seams.rpc(), () -> open(address));
      links.put(address, link);
    }
    return link.stream();
  }

  private NodeStream open(String address) {
    return new NodeStream(
        address, cluster.get(), seams.rpc(), seams.loop(), reachability, listener);
  }

  /** Closes idle streams to nodes that no longer serve any group. */
  void keepOnly(ShardMap map) {
    TreeSet<String> serving = new TreeSet<>();
    for (GroupMembers group : map.groups().values()) {
      for (NodeAddress node : group.nodes()) {
        serving.add(node.client());
      }
    }
    reachability.keepOnly(serving);
    links
        .entrySet()
        .removeIf(entry -> {
          boolean isUnused = !serving.contains(entry.getKey()) && entry.getValue().isIdle();
          if (isUnused) {
            entry.getValue().close();
          }
          return isUnused;
        });
  }

  void close() {
    links.values().forEach(NodeLink::close);
    links.clear();
  }
}
