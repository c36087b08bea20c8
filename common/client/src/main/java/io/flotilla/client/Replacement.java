package io.flotilla.client;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tells a cluster that has taken the place of a client's own from one that merely has one of its
 * addresses. The silence of the own cluster does not tell them apart: its next outage would send
 * the client's writes to the stray one. Owned by the loop.
 */
final class Replacement {
  /** The addresses at which another cluster has answered since the own one last did. */
  private final Set<String> taken = new TreeSet<>();

  /** The clusters that have run beside the own one. */
  private final Set<String> neighbours = new TreeSet<>();

  /** The endpoints at which the own cluster has ever answered. */
  private final Set<String> seats = new TreeSet<>();

  /** The client has chosen a cluster. */
  void reset() {
    taken.clear();
    neighbours.clear();
    seats.clear();
  }

  /** The own cluster has answered, after all of {@code known} did. */
  void homeAnswered(Collection<String> known) {
    taken.clear();
    neighbours.addAll(known);
  }

  void homeIsAt(List<String> endpoints) {
    seats.addAll(endpoints);
  }

  /** Notes another cluster at {@code address}, and returns whether no node of the map is left. */
  boolean hasAllNodes(String address, List<String> nodes) {
    taken.add(address);

    return taken.containsAll(nodes);
  }

  /**
   * Whether {@code cluster} is new, and has most addresses of the silent own one. The nodes of the
   * map count only if they are endpoints too, because they may be out of reach behind a proxy.
   */
  boolean hasMostAddresses(String cluster, ClusterDiscovery discovery, List<String> nodes) {
    List<String> left = discovery.endpoints().stream().filter(seats::contains).toList();
    List<String> places = Collections.disjoint(left, nodes) ? left : nodes;
    long held =
        places.stream()
            .filter(
                place ->
                    discovery.clusterAt(place).map(cluster::equals).orElse(taken.contains(place)))
            .count();
    return !neighbours.contains(cluster) && (places.isEmpty() || 2 * held > places.size());
  }
}
