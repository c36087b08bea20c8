package io.flotilla.deploy.view;

import io.flotilla.base.text.Printable;
import io.flotilla.v1.SiteNote;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** What a status says about another cluster: a standby, or a predecessor that is not fenced. */
public record SiteStatus(SiteNote note, Instant now) {
  /**
   * The notes that hold for a cluster in this role. Only a primary has standbys, and one that has
   * handed over may keep their notes until its mirror runs again.
   */
  public static List<SiteStatus> of(
      List<SiteNote> notes, Optional<ReservedStatus> reserved, Instant now) {
    return notes.stream()
        .map(note -> new SiteStatus(note, now))
        .filter(site -> !site.isStandby() || reserved.isEmpty())
        .toList();
  }

  /** The sites with one row each. */
  public static Table table(List<SiteStatus> sites) {
    Table table =
        new Table("cluster", "relation", "endpoints", "moment", "lag_seconds", "feature_level");
    for (SiteStatus site : sites) {
      table.row(
          site.note.getCluster(),
          site.note.getRelation().name().toLowerCase(Locale.ROOT),
          site.note.getEndpointsList(),
          site.hasMoment() ? site.moment().toString() : "",
          site.hasMoment() ? site.lagSeconds() : -1.0,
          site.note.getFeatureLevel());
    }
    return table;
  }

  /** Whether it is a standby; otherwise it is a predecessor. */
  public boolean isStandby() {
    return note.getRelation() == SiteNote.Relation.STANDBY;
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
    return (isStandby() ? "the standby " : "the former primary ") + id() + " at " + endpoints();
  }

  /** One line for an operator. */
  public String line() {
    if (!isStandby()) {
      return name() + " is NOT FENCED, so both sites may take writes";
    }
    return hasMoment()
        ? String.format(
            Locale.ROOT, "%s has reached %s, and is %.1f s behind", name(), moment(), lagSeconds())
        : name() + " has not finished its full copy";
  }

  private boolean hasMoment() {
    return isStandby() && note.getMomentMs() != 0;
  }

  private Instant moment() {
    return Instant.ofEpochMilli(note.getMomentMs());
  }

  private double lagSeconds() {
    return Math.max(0, now.toEpochMilli() - note.getMomentMs()) / 1e3;
  }
}
