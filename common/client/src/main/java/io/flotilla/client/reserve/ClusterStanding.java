package io.flotilla.client.reserve;

import io.flotilla.client.Internal;
import io.flotilla.v1.ReservationResponse;
import io.flotilla.v1.SiteRecord;
import java.util.List;
import java.util.Optional;

/**
 * Whether a cluster does its job, however well its nodes are. Health checks, gauges, backups and
 * exports all take that verdict from here. Pure.
 */
@Internal
public enum ClusterStanding {
  /** It is a primary or a standby. */
  IN_SERVICE,
  /** A restore keeps the writers out. */
  RESTORING,
  /** A restore keeps readers and writers out. */
  CLOSED,
  /** It takes no writes, and knows of no cluster that does. */
  DEMOTED,
  /** Another cluster has taken over, or is about to, so its keys are out of date. */
  REPLACED;

  /**
   * Judges a cluster.
   *
   * @param first the reservation of shard 0
   * @param sites the cluster's records of other sites
   */
  public static ClusterStanding of(ReservationResponse first, List<SiteRecord> sites) {
    return switch (ClusterRole.of(first)) {
      case PRIMARY -> promotedAmong(sites).isPresent() ? REPLACED : IN_SERVICE;
      case DEMOTED -> first.getLineage().getSuccessor().isEmpty() ? DEMOTED : REPLACED;
      case RESTORING -> Reservations.isClosing(first.getWriter()) ? CLOSED : RESTORING;
      case STANDBY, PROMOTING, UNKNOWN -> IN_SERVICE;
    };
  }

  /** The standby that was promoted without demoting this cluster. */
  public static Optional<SiteRecord> promotedAmong(List<SiteRecord> sites) {
    return sites.stream().filter(site -> site.getLapse() == SiteRecord.Lapse.PROMOTED).findFirst();
  }

  /** Whether a restore runs, or was interrupted. */
  public boolean isInRestore() {
    return this == RESTORING || this == CLOSED;
  }
}
