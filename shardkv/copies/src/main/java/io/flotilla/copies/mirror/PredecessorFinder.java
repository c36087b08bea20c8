package io.flotilla.copies.mirror;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.copies.CopySeams;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The ways from a cluster that is being opened to those that it replaces.
 *
 * @param named the cluster that the operator has named
 * @param connect reaches a cluster at its last known endpoints
 */
public record PredecessorFinder(
    Optional<FlotillaClient> named, Function<List<String>, FlotillaClient> connect) {
  /**
   * Tries the named cluster first. A typo in its address must not cost the writes of the real one.
   */
  Site find(CopySeams seams, String name, List<String> endpoints) {
    Optional<Site> found;
    try {
      found = named.map(client -> new ClusterConnection(client, seams, "at --from: ").look());
    } catch (FlotillaException failure) {
      try {
        return at(seams, name, endpoints);
      } catch (RuntimeException alsoFailed) {
        throw alsoFailed instanceof FlotillaException known && isRefusal(known) ? known : failure;
      }
    }
    return found
        .filter(site -> site.name().equals(name))
        .orElseGet(() -> at(seams, name, endpoints));
  }

  /**
   * Whether the failure shows a cluster that is alive: it rejects the login, or TLS fails after it
   * has accepted the connection. Each reason of that kind names TLS or a certificate.
   */
  static boolean isRefusal(FlotillaException failure) {
    String reason = String.valueOf(failure.getMessage());
    return failure.isDenial() || reason.contains(" TLS") || reason.contains(" certificate");
  }

  Site at(CopySeams seams, String name, List<String> endpoints) {
    Site found = new ClusterConnection(connect.apply(endpoints), seams, "").look();
    if (!found.name().equals(name)) {
      throw new StandbyRefusal("the cluster %s responds in its place", found.name());
    }
    return found;
  }
}
