package io.flotilla.deploy.view;

import io.flotilla.base.text.Printable;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.client.reserve.ReservationSnapshot;
import io.flotilla.v1.ReservationResponse;
import io.flotilla.v1.SiteRecord;
import io.flotilla.v1.SiteRecord.Lapse;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** What a status says about another cluster: a standby, or a predecessor that is not fenced. */
public record SiteStatus(SiteRecord note, Instant now) {
  /**
   * The records that hold for a cluster in this role. Only a primary has standbys, and one that has
   * handed over may keep their records until its mirror runs again.
   */
  public static List<SiteStatus> of(
      List<SiteRecord> notes, Optional<ReservedStatus> reserved, Instant now) {
    return notes.stream()
        .map(note -> new SiteStatus(note, now))
        .filter(site -> !site.isStandby() || reserved.isEmpty())
        .toList();
  }

  /**
   * The record of a standby, with the lapse that the roles of both clusters show.
   *
   * @param cluster the id of the cluster that has the record
   * @param own its role, which must not have been read before that of the standby
   */
  public static SiteRecord corrected(
      SiteRecord note, ReservationResponse its, String cluster, ReservationResponse own) {

    Lapse lapse = Lapse.LAPSE_UNSPECIFIED;
    if (ClusterRole.of(its) == ClusterRole.DEMOTED
        && its.getLineage().getSuccessor().equals(cluster)) {
      lapse = Lapse.DEMOTED;
    } else if (ClusterRole.of(own) == ClusterRole.PRIMARY
        && new ReservationSnapshot(List.of(its)).succeeds(cluster, own.getLineage())) {
      lapse = Lapse.PROMOTED;
    }
    return note.toBuilder().setLapse(lapse).build();
  }

  /** The sites with one row each. */
  public static Table table(List<SiteStatus> sites) {
    return Table.of(sites)
        .column("cluster", site -> site.note.getCluster())
        .column("relation", site -> site.relation().toLowerCase(Locale.ROOT))
        .column("endpoints", site -> site.note.getEndpointsList())
        .column("moment", site -> site.hasMoment() ? site.moment().toString() : "")
        .column("lag_seconds", site -> site.hasMoment() ? site.lagSeconds() : -1.0)
        .column("feature_level", site -> site.note.getFeatureLevel());
  }

  /** Whether it is a standby, or should be one; otherwise it is an unfenced predecessor. */
  public boolean isStandby() {
    return note.getRelation() == SiteRecord.Relation.STANDBY;
  }

  /** Whether a standby is in a full copy, or as far behind as its alert allows. */
  public boolean isBehind() {
    return isStandby() && moment().plus(ReservedStatus.LAG_MAX).isBefore(now);
  }

  /** Its id, fit for a terminal. */
  public String id() {
    return Printable.of(note.getCluster());
  }

  /** Its endpoints, as an option takes them. */
  public String endpoints() {
    return Printable.of(String.join(",", note.getEndpointsList()));
  }

  /** Such as "the standby west at west1:7101". */
  public String name() {
    boolean wasPrimary = !isStandby() || note.getLapse() == Lapse.DEMOTED;
    return (wasPrimary ? "the former primary " : "the standby ") + id() + " at " + endpoints();
  }

  /** One line for an operator. */
  public String line() {
    if (!isStandby()) {
      return name() + " is NOT FENCED, so both sites may take writes";
    }
    return name()
        + switch (note.getLapse()) {
          case PROMOTED -> " has been PROMOTED, so both sites take writes";
          case DEMOTED -> " is demoted, and is not a standby of this cluster yet";
          default -> hasMoment() ? lastReport() : " has not reported the end of its full copy";
        };
  }

  /** A report comes with a recent cut, so an old moment means that the reports have stopped. */
  private String lastReport() {
    return String.format(
        Locale.ROOT,
        isBehind()
            ? " has reported NO PROGRESS since %s, for %.1f s, and may have been promoted"
            : " has last reported %s, which is %.1f s ago",
        moment(),
        lagSeconds());
  }

  private String relation() {
    boolean hasLapsed = isStandby() && note.getLapse() != Lapse.LAPSE_UNSPECIFIED;
    return hasLapsed ? note.getLapse().name() : note.getRelation().name();
  }

  private boolean hasMoment() {
    return isStandby() && note.getLapse() == Lapse.LAPSE_UNSPECIFIED && note.getMomentMs() != 0;
  }

  private Instant moment() {
    return Instant.ofEpochMilli(note.getMomentMs());
  }

  private double lagSeconds() {
    return Math.max(0, now.toEpochMilli() - note.getMomentMs()) / 1e3;
  }
}
