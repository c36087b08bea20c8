package io.flotilla.deploy.command;

import com.google.common.collect.Comparators;
import io.flotilla.base.text.Printable;
import io.flotilla.base.tls.Tls;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.client.reserve.ClusterStanding;
import io.flotilla.client.reserve.Reservations;
import io.flotilla.deploy.view.SiteStatus;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.ReservationResponse;
import io.flotilla.v1.SiteRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster that has taken over from the one that a command is about to copy.
 *
 * @param site its id and endpoints, and the last moment that it has reported as a standby
 * @param isFenced whether the old cluster is demoted
 */
public record Successor(SiteRecord site, boolean isFenced) {
  /** A cluster whose shard 0 or controller is down must still be copied, and soon. */
  private static final Duration ANSWER_MAX = Duration.ofSeconds(3);

  /** Empty unless the cluster is known to be {@link ClusterStanding#REPLACED}. */
  public static Optional<Successor> of(FlotillaClient client, Tls tls, Duration timeout) {
    FlotillaClient brief = client.withDeadline(Comparators.min(timeout, ANSWER_MAX));
    CompletableFuture<String> id = brief.admin().clusterId();
    List<SiteRecord> standbys =
        OtherRoles.answerOf(brief.admin().sites()).orElse(List.of()).stream()
            .filter(site -> site.getRelation() == SiteRecord.Relation.STANDBY)
            .toList();
    Map<String, List<String>> endpoints = new TreeMap<>();
    standbys.forEach(site -> endpoints.put(site.getCluster(), site.getEndpointsList()));
    // The records learn of a promotion only half a minute later.
    Map<String, ReservationResponse> roles = new OtherRoles(tls).ask(endpoints, Reservations::role);
    // The own role is read last, so that a switch-over in between does not look like a split.
    Optional<ReservationResponse> own = OtherRoles.answerOf(brief.reservations().role());
    Optional<String> cluster = OtherRoles.answerOf(id);
    if (own.isEmpty() || cluster.isEmpty()) {
      return Optional.empty();
    }
    return among(
        standbys.stream()
            .map(site -> {
              ReservationResponse its = roles.get(site.getCluster());
              return its == null ? site : SiteStatus.corrected(site, its, cluster.get(), own.get());
            })
            .toList(),
        own.get());
  }

  private static Optional<Successor> among(List<SiteRecord> standbys, ReservationResponse own) {
    if (ClusterStanding.of(own, standbys) != ClusterStanding.REPLACED) {
      return Optional.empty();
    }
    if (ClusterRole.of(own) == ClusterRole.PRIMARY) {
      return ClusterStanding.promotedAmong(standbys).map(site -> new Successor(site, false));
    }
    Lineage lineage = own.getLineage();
    SiteRecord.Builder named =
        SiteRecord.newBuilder()
            .setCluster(lineage.getSuccessor())
            .addAllEndpoints(lineage.getSuccessorEndpointsList());
    standbys.stream()
        .filter(site -> site.getCluster().equals(named.getCluster()))
        .forEach(site -> named.setMomentMs(site.getMomentMs()));
    return Optional.of(new Successor(named.build(), true));
  }

  /** The last moment that both clusters share; empty if neither knows it. */
  public Optional<Instant> fork(Tls tls) {
    ReservationResponse its =
        new OtherRoles(tls)
            .ask(Map.of(site.getCluster(), site.getEndpointsList()), Reservations::first)
            .getOrDefault(site.getCluster(), ReservationResponse.getDefaultInstance());
    long millis = Math.max(its.getMomentMs(), site.getMomentMs());
    return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  /** Says that a copy of the old cluster is out of date, and where the current keys are. */
  public String line() {
    return Printable.of(
        "this cluster has been replaced by "
            + site.getCluster()
            + " at "
            + String.join(",", site.getEndpointsList())
            + ", and lacks that one's writes");
  }
}
