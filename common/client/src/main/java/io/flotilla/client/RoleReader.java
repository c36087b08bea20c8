package io.flotilla.client;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.ReservationResponse;
import io.flotilla.v1.RoleRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads the role of one cluster, with a client that stays there. Owned by the loop. */
final class RoleReader {
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  final String cluster;
  final List<String> addresses;

  private final ClientCore core;
  private final CallOptions options;
  private Optional<ReservationResponse> role = Optional.empty();
  private boolean isAsking;
  private int reports;

  /**
   * @param known a map of the cluster, which may be old; without one, the reader fetches its own
   */
  RoleReader(ClientSeams seams, String cluster, List<String> addresses, Optional<ShardMap> known) {
    ClientConfig config =
        ClientConfig.of(addresses.stream().map(EndpointNames::endpointOf).toList())
            .withDeadline(DEADLINE)
            .withoutFollowing()
            .withClusterIfAny(cluster);
    this.cluster = cluster;
    this.addresses = addresses;
    this.core = new ClientCore(seams, config, addresses);
    this.options = CallOptions.of(config);
    // The core starts in a later task of this loop.
    core.parts().whereabouts =
        known.map(map -> new Whereabouts(new ClusterLineage(cluster), map, addresses));
  }

  /** Reads the role, unless a read is under way. */
  void look(Runnable then) {
    if (isAsking) {
      return;
    }
    isAsking = true;
    Consumer<Optional<ReservationResponse>> report =
        found -> {
          isAsking = false;
          reports++;
          role = found;
          then.run();
        };
    Operation.Builder request = Operation.newBuilder().setRole(RoleRequest.getDefaultInstance());
    Futures.continueOn(
        core.seams.loop(),
        core.keys.call(options, 0, () -> request, Outcome::getRole),
        found -> report.accept(Optional.of(found)),
        failure -> report.accept(Optional.empty()));
  }

  /** The result of the last read. If it is present, so is the map. */
  Optional<ReservationResponse> role() {
    return map().flatMap(any -> role);
  }

  Optional<ShardMap> map() {
    return core.parts().whereabouts.map(Whereabouts::map);
  }

  boolean hasReported() {
    return reports > 0;
  }

  /** Whether it knows the role, or has tried twice. A starting JVM may be too slow for one read. */
  boolean hasHadItsTime() {
    return role().isPresent() || reports > 1;
  }

  /**
   * Whether the two clusters are known to be sites of the same data. A standby shows only admins
   * whose copy it is, so it passes for that of any cluster.
   */
  boolean isRelatedTo(RoleReader other) {
    return isCopy() || other.isCopy() || !Collections.disjoint(family(), other.family());
  }

  static boolean areRelated(List<RoleReader> readers) {
    return readers.stream().allMatch(one -> readers.stream().allMatch(one::isRelatedTo));
  }

  boolean isCopy() {
    return role().filter(ClusterRole::isCopy).isPresent();
  }

  private List<String> family() {
    Lineage lineage = role().orElse(ReservationResponse.getDefaultInstance()).getLineage();
    return Stream.concat(
            Stream.of(cluster, lineage.getSuccessor()), lineage.getPredecessorsList().stream())
        .filter(id -> !id.isEmpty())
        .toList();
  }

  boolean isSilent() {
    return hasReported() && role().isEmpty();
  }

  void close() {
    core.close();
  }
}
