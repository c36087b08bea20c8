package io.flotilla.client.cluster;

import io.flotilla.client.FlotillaException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The clusters that a client has found at its endpoints.
 *
 * @param addresses those that have answered, by their cluster, in the order of the endpoints
 * @param chosen the cluster that the client uses; empty if it uses none
 * @param isClash whether it refuses to choose, because the clusters are unrelated
 */
public record EndpointClusters(
    Map<String, List<String>> addresses, String chosen, boolean isClash) {
  /** The cluster with the most endpoints, or the first of several such. */
  public String largest() {
    return addresses.entrySet().stream()
        .max(Comparator.comparingInt(each -> each.getValue().size()))
        .orElseThrow()
        .getKey();
  }

  /** Names each cluster with its endpoints. */
  public String text() {
    return addresses.entrySet().stream()
        .map(each -> each.getKey() + " at " + String.join(",", each.getValue()))
        .collect(Collectors.joining(" and "));
  }

  /** The failure of each call during a clash. */
  public FlotillaException refusal() {
    return new FlotillaException(FlotillaException.Code.INVALID_ARGUMENT, reason());
  }

  String reason() {
    return "the endpoints belong to different clusters, "
        + text()
        + "; remove the wrong ones, or pin a cluster with --cluster or ClientConfig.withCluster";
  }
}
