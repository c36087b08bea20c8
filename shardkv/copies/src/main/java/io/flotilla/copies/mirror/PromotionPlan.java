package io.flotilla.copies.mirror;

import io.flotilla.client.cut.Cut;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.Lineage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the promotion of a standby can still get from its primary. Finding out changes nothing.
 *
 * @param primary present if it takes cuts and continues the standby's history; it may be the
 *     successor of the cluster that the standby follows
 * @param obstacle why writes may be lost; empty if the primary can be demoted and copied to its end
 */
record PromotionPlan(Optional<Site> primary, Optional<String> obstacle) {
  static PromotionPlan of(Site standby, PredecessorFinder others) {
    StandbyState state = standby.state().orElse(StandbyState.getDefaultInstance());
    if (state.getToken().isEmpty() || !standby.standing().isWhole()) {
      return blocked("the keys of the standby are no moment of the primary");
    }
    Optional<PromotionPlan> known =
        state.getEarlierList().stream()
            .filter(each -> each.getUnfenced() && each.getToken().isEmpty())
            .flatMap(
                each ->
                    ofSuccessor(standby, others, each.getCluster(), each.getEndpointsList())
                        .stream())
            .findFirst();
    return known.orElseGet(() -> ofPrimary(standby, state, others));
  }

  /**
   * The promotion would demote a successor that takes writes, so it must get those writes first.
   */
  private static Optional<PromotionPlan> ofSuccessor(
      Site standby, PredecessorFinder others, String name, List<String> endpoints) {
    if (name.isEmpty() || name.equals(standby.name())) {
      return Optional.empty();
    }
    try {
      Site successor = others.at(standby.link().seams(), name, endpoints);
      String followed = standby.state().orElseThrow().getPrimary();
      if (successor.role() != ClusterRole.PRIMARY
          || !successor.lineage().getPredecessorsList().contains(followed)) {
        return Optional.empty();
      }
      successor.link().await(successor.link().client().cut());
      return Optional.of(new PromotionPlan(Optional.of(successor), Optional.empty()));
    } catch (RuntimeException cannotServe) {
      return Optional.empty();
    }
  }

  private static PromotionPlan ofPrimary(
      Site standby, StandbyState state, PredecessorFinder others) {
    try {
      Site primary =
          others.find(standby.link().seams(), state.getPrimary(), state.getPrimaryEndpointsList());
      Lineage its = primary.lineage();
      Optional<PromotionPlan> handedOver =
          ofSuccessor(standby, others, its.getSuccessor(), its.getSuccessorEndpointsList());
      if (handedOver.isPresent()) {
        return handedOver.get();
      }
      ClusterConnection link = primary.link();
      Cut now = link.await(link.client().cut());
      // SAFETY no-copy-from-a-primary-that-went-back: the standby has the only copy of some writes
      if (CommonHistory.of(
              link, WatchToken.parse(state.getToken()), state.getErasList(), now, false)
          .hasForked()) {
        return blocked(
            "the primary has been put back or recovered by force, so nothing is copied from it");
      }
      return new PromotionPlan(Optional.of(primary), obstacleToDemoting(primary, standby));
    } catch (RuntimeException failure) {
      return blocked(
          "the primary cannot say what the standby lacks (" + failure.getMessage() + ")");
    }
  }

  private static Optional<String> obstacleToDemoting(Site primary, Site standby) {
    String successor = primary.lineage().getSuccessor();
    if (!successor.isEmpty() && !successor.equals(standby.name())) {
      return Optional.of(
          "the primary has handed over to " + successor + ", from which nothing is copied");
    }
    if (primary.role() != ClusterRole.PRIMARY && primary.role() != ClusterRole.DEMOTED) {
      return Optional.of("the primary is " + primary.role().words());
    }
    return primary.hasRoles() && standby.hasRoles()
        ? Optional.empty()
        : Optional.of("the primary cannot be demoted below feature level 5");
  }

  static PromotionPlan blocked(String obstacle) {
    return new PromotionPlan(Optional.empty(), Optional.of(obstacle));
  }

  /** What a promotion in this state loses; empty for nothing. */
  Optional<String> loss(StandbyState state, Instant now) {
    if (state.getToken().isEmpty()) {
      return obstacle.map(why -> why + "; any write may be lost");
    }
    Instant cut = Instant.ofEpochMilli(state.getCutMs());
    long age = Math.max(0, Duration.between(cut, now).toSeconds());
    return obstacle.map(
        why ->
            why
                + "; the standby's cut of "
                + cut
                + " is "
                + age
                + " s old, and all later writes are lost");
  }

  /** The answer to a dry run. */
  String preview(StandbyState state, Instant now, boolean acceptsLoss) {
    if (primary.isEmpty()) {
      return loss(state, now).orElseThrow();
    }
    if (!primary.get().name().equals(state.getPrimary())) {
      return "the primary has handed over to "
          + primary.get().name()
          + ", which takes writes; a promotion would first compare all keys with it, and copy its writes"
          + "; if it lacks some of the standby's, the promotion needs --accept-loss and copies none";
    }
    // The standby may run out of space during the copy, which only --accept-loss gets past.
    String outcome =
        acceptsLoss ? ", and lose them if the standby cannot take them all" : ", and lose none";
    return "the standby lacks "
        + primary.get().link().writesSince(state.getToken())
        + " of the primary; a promotion would copy them first"
        + obstacle.map(why -> ", and lose later ones, because " + why).orElse(outcome);
  }
}
