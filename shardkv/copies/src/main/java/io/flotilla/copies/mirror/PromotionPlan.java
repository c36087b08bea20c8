package io.flotilla.copies.mirror;

import io.flotilla.internal.v1.StandbyState;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What the promotion of a standby can still get from its primary. Finding out changes nothing.
 *
 * @param primary present if it takes cuts and continues the standby's history; it may be the
 *     successor of the cluster that the standby follows
 * @param obstacle why writes may be lost; empty if the primary can be demoted and copied to its end
 */
record PromotionPlan(Optional<Site> primary, Optional<String> obstacle) {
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
    return obstacle.map(why ->
        why
            + "; the standby's cut of "
            + cut
            + " is "
            + age
            + " s old, and all later writes are lost unless the primary's disks survive; flotilla mirror --lost-writes FILE then saves them");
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
