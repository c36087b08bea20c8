package io.flotilla.client.cluster;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a client has found out about the clusters at its endpoints. Pure.
 *
 * @param clusterAt each endpoint in order, with the cluster that last answered, or {@link #UNKNOWN}
 * @param unheard the endpoints that have neither answered nor failed promptly
 * @param sites the clusters that the client asks for their roles
 * @param mapped the cluster of the client's newest map; empty before the first
 * @param nodes the advertised addresses in that map
 */
record Observations(
    Map<String, String> clusterAt,
    Set<String> unheard,
    List<Site> sites,
    String mapped,
    List<String> nodes) {
  static final String UNKNOWN = "";

  /** The clusters that answer at the endpoints. */
  Set<String> clusters() {
    return new TreeSet<>(byCluster().keySet());
  }

  /** The endpoints that have answered, by their cluster. */
  Map<String, List<String>> byCluster() {
    Map<String, List<String>> found = new LinkedHashMap<>();
    clusterAt.values().forEach(cluster -> found.computeIfAbsent(cluster, this::endpointsOf));
    found.remove(UNKNOWN);
    return found;
  }

  List<String> endpointsOf(String cluster) {
    return clusterAt.keySet().stream()
        .filter(address -> cluster.equals(clusterAt.get(address)))
        .toList();
  }

  boolean hasOnly(String cluster) {
    return clusterAt.values().stream().allMatch(cluster::equals);
  }

  /** A cluster that is not asked for its role has said nothing yet. */
  Site site(String cluster) {
    return sites.stream()
        .filter(site -> site.cluster().equals(cluster))
        .findFirst()
        .orElse(new Site(cluster, Optional.empty(), Optional.empty(), 0));
  }
}
