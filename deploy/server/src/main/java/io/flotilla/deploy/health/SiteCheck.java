package io.flotilla.deploy.health;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.text.Printable;
import io.flotilla.deploy.health.Problem.Urgency;
import io.flotilla.deploy.view.ReservedStatus;
import io.flotilla.deploy.view.SiteStatus;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.ReservationResponse;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What is amiss with the role of a cluster, and with the other sites that it knows. Pure.
 *
 * @param own the reservation of shard 0; empty if its group does not say
 * @param reserved empty if the cluster takes all writes, or does not say
 * @param ofOthers the roles of the other clusters that have answered, by their ids
 */
record SiteCheck(
    NodeReports reports,
    Optional<ReservationResponse> own,
    Optional<ReservedStatus> reserved,
    Map<String, ReservationResponse> ofOthers) {
  /** A remedy names this many nodes of this cluster. */
  private static final int ENDPOINTS_MAX = 3;

  /** The problem with this cluster's own role. */
  Optional<Problem> ofRole() {
    return reserved.flatMap(
        role ->
            switch (role.first().getPurpose()) {
              case DEMOTED -> Optional.of(ofDemoted(role));
              case STANDBY -> ofStandby(role);
              default ->
                  Optional.of(
                      new Problem(
                          Urgency.WARNING,
                          role.line(),
                          "if it was interrupted, repeat: flotilla ctl restore"));
            });
  }

  /**
   * One line on another site. The note of a standby outlasts a promotion that this cluster missed.
   */
  String line(SiteStatus site) {
    return site.isStandby() && hasTakenOver(site.note().getCluster())
        ? site.name() + " has been PROMOTED, so both sites take writes"
        : site.line();
  }

  /** The problem with another site, beside a cluster in this health. */
  Optional<Problem> of(SiteStatus site, ClusterHealth health) {
    String forget = "; if it is gone for good: flotilla ctl sites forget " + site.id();
    if (!site.isStandby()) {
      return Optional.of(
          new Problem(
              Urgency.CRITICAL,
              site.line(),
              "keep applications away from it, and run what demotes it when it answers: flotilla mirror"
                  + pair(site.endpoints(), here())
                  + forget));
    }
    if (hasTakenOver(site.note().getCluster())) {
      return Optional.of(
          new Problem(
              Urgency.CRITICAL,
              line(site),
              "keep applications away from this cluster, and demote it: flotilla ctl promote"
                  + pair(here(), site.endpoints())
                  + "; or also make it the standby: "
                  + wayBack(site.endpoints())));
    }
    if (health.hasLostGroup()) {
      return Optional.of(
          new Problem(
              Urgency.CRITICAL,
              site.name() + " may have writes that the surviving replicas lack",
              "before you force anything, compare both with: flotilla ctl recover"));
    }
    if (site.isBehind()) {
      return Optional.of(
          new Problem(
              Urgency.WARNING,
              site.line(),
              "read the output of flotilla mirror, or start it" + forget));
    }
    return Optional.empty();
  }

  /**
   * The problem with a standby that uses a lower feature level than this cluster's {@code level}.
   */
  static Optional<Problem> ofLevel(SiteStatus site, int level) {
    int its = site.note().getFeatureLevel();
    if (!site.isStandby() || its >= level) {
      return Optional.empty();
    }
    boolean canFence = its >= FeatureLevel.FIFTH;
    return Optional.of(
        new Problem(
            canFence ? Urgency.NOTE : Urgency.WARNING,
            site.name()
                + " uses a lower feature level than this cluster"
                + (canFence ? "" : ", and its promotion could not demote this one"),
            "upgrade its nodes, and run: flotilla ctl upgrade finish --endpoints "
                + site.endpoints()));
  }

  private Problem ofDemoted(ReservedStatus role) {
    Lineage lineage = role.first().getLineage();
    if (lineage.getSuccessor().isEmpty()) {
      return new Problem(
          Urgency.WARNING,
          role.line(),
          "make it the standby of a promoted cluster with flotilla mirror; or open it again: flotilla ctl promote --if-demoted");
    }
    String successor = Printable.of(String.join(",", lineage.getSuccessorEndpointsList()));
    if (hasTakenOver(lineage.getSuccessor())) {
      return new Problem(
          Urgency.WARNING,
          role.line() + ", which takes writes already",
          "make this cluster its standby: " + wayBack(successor));
    }
    return new Problem(
        Urgency.WARNING,
        "a change of roles is not finished: " + role.line(),
        finishOrUndo(here(), successor)
            + "; if the successor takes writes already: flotilla mirror"
            + pair(successor, here()));
  }

  private Optional<Problem> ofStandby(ReservedStatus role) {
    String primary =
        role.standby()
            .map(state -> Printable.of(String.join(",", state.getPrimaryEndpointsList())))
            .filter(named -> !named.isEmpty())
            .orElse("PRIMARY");
    if (role.isBeingPromoted()) {
      return Optional.of(
          new Problem(
              Urgency.CRITICAL,
              role.line(),
              "run the interrupted ctl switch-over again, or: flotilla ctl promote --endpoints "
                  + here()));
    }
    Optional<ReservationResponse> ofPrimary =
        role.standby().map(state -> ofOthers.get(state.getPrimary()));
    if (ofPrimary.filter(its -> its.getPurpose() == Purpose.DEMOTED).isPresent()) {
      String successor = ofPrimary.get().getLineage().getSuccessor();
      return Optional.of(
          successor.isEmpty() || successor.equals(reports.cluster())
              ? new Problem(
                  Urgency.CRITICAL,
                  "a switch-over is not finished: the primary is demoted, so neither cluster takes writes",
                  finishOrUndo(primary, here()))
              : new Problem(
                  Urgency.WARNING,
                  "the primary of this standby has handed over to the cluster "
                      + Printable.of(successor),
                  "see: flotilla ctl health --endpoints " + primary));
    }
    if (role.isHeldByCommand() && ofPrimary.isEmpty()) {
      return Optional.of(
          new Problem(
              Urgency.WARNING,
              role.line() + "; it may be that neither cluster takes writes",
              "unless the command still runs, "
                  + finishOrUndo(primary, here())
                  + "; if the primary is lost: flotilla ctl promote"));
    }
    if (role.isHeldByCommand()) {
      return Optional.of(
          new Problem(
              Urgency.WARNING,
              role.line(),
              "run the interrupted command again; or start flotilla mirror, which keeps the roles"));
    }
    return role.isBehind()
        ? Optional.of(
            new Problem(
                Urgency.WARNING, role.line(), "read the output of flotilla mirror, or start it"))
        : Optional.empty();
  }

  /**
   * Whether that cluster takes writes as a successor of this one, by the rule of the mirror. A
   * detached standby has no predecessors, and an undone promotion has the lower count.
   */
  private boolean hasTakenOver(String cluster) {
    ReservationResponse its = ofOthers.get(cluster);
    return its != null
        && own.isPresent()
        && its.getPurpose() == Purpose.PURPOSE_UNSPECIFIED
        && its.getLineage().getPredecessorsList().contains(reports.cluster())
        && its.getLineage().getPromotions() > own.get().getLineage().getPromotions();
  }

  private String wayBack(String successor) {
    return "flotilla mirror"
        + pair(successor, here())
        + "; it needs --lost-writes FILE if this cluster has writes that the successor lacks";
  }

  private static String finishOrUndo(String primary, String standby) {
    return "finish it: flotilla ctl switch-over"
        + pair(primary, standby)
        + "; or undo it: flotilla ctl promote --if-demoted --endpoints "
        + primary;
  }

  private static String pair(String from, String to) {
    return " --from " + from + " --endpoints " + to;
  }

  private String here() {
    return Printable.of(
        reports.addresses().values().stream()
            .limit(ENDPOINTS_MAX)
            .collect(Collectors.joining(",")));
  }
}
