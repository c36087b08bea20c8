package io.flotilla.base.shard;

import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node and where to find it.
 *
 * @param node node id, at least 1
 * @param store id of its data directory; a wiped node has another one
 * @param client address of its client port, {@code host:port}
 * @param peer address of its peer port
 */
public record NodeAddress(int node, long store, String client, String peer) {
  /** The client addresses of {@code nodes} by node id, in a new map. */
  public static SortedMap<Integer, String> clients(Collection<NodeAddress> nodes) {
    SortedMap<Integer, String> clients = new TreeMap<>();
    nodes.forEach(each -> clients.put(each.node, each.client));
    return clients;
  }
}
