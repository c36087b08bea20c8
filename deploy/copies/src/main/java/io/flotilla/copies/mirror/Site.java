package io.flotilla.copies.mirror;

import io.flotilla.base.FeatureLevel;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.reserve.Reservations;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.client.reserve.Standing;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.Purpose;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One cluster of a pair, as an admin has seen it in one look. Immutable. */
record Site(FlotillaClient client, String name, Standing standing) {
  /** Whose writes a cluster takes. */
  enum Role {
    PRIMARY("a primary"),
    DEMOTED("demoted"),
    STANDBY("a standby"),
    /** Its promotion is recorded, and some shards are still reserved. */
    PROMOTING("being promoted"),
    RESTORING("being restored");

    final String words;

    Role(String words) {
      this.words = words;
    }
  }

  static CompletableFuture<Site> of(FlotillaClient client) {
    return client
        .reservations()
        .look()
        .thenCompose(
            seen -> client.admin().clusterId().thenApply(name -> new Site(client, name, seen)));
  }

  CompletableFuture<Site> again() {
    return client.reservations().look().thenApply(seen -> new Site(client, name, seen));
  }

  Lineage lineage() {
    return standing.lineage();
  }

  Optional<StandbyState> state() {
    return Standby.stateOf(standing.memo());
  }

  /** The record of its last promotion, which stays until it becomes a standby again. */
  Optional<StandbyState> promotion() {
    return state().filter(known -> known.getPhase() == StandbyState.Phase.PROMOTED);
  }

  /** A change of role is first recorded in the memo, and then carried out in the shards. */
  Role role() {
    boolean follows = state().isPresent() && promotion().isEmpty();
    return switch (standing.purpose().orElse(Purpose.PURPOSE_UNSPECIFIED)) {
      case RESTORE -> Role.RESTORING;
      case STANDBY -> promotion().isPresent() ? Role.PROMOTING : Role.STANDBY;
      case DEMOTED -> follows ? Role.STANDBY : Role.DEMOTED;
      default -> Role.PRIMARY;
    };
  }

  boolean isStandbyOf(Site other) {
    return role() == Role.STANDBY
        && state().filter(known -> known.getPrimary().equals(other.name())).isPresent();
  }

  /** Whether this cluster is a primary that has replaced {@code other}. */
  boolean succeeds(Site other) {
    return role() == Role.PRIMARY
        && lineage().getPredecessorsList().contains(other.name())
        && lineage().getPromotions() > other.lineage().getPromotions();
  }

  /** Whether it can store a lineage, and be demoted. */
  boolean hasRoles() {
    return standing.shards().stream()
        .anyMatch(shard -> shard.getFeatureLevel() >= FeatureLevel.FIFTH);
  }

  void requireRoles() {
    if (!hasRoles()) {
      throw new StandbyRefusal(
          "the cluster %s needs feature level %d for this; finish its upgrade first",
          name(), FeatureLevel.FIFTH);
    }
  }

  /** A writer that is newer than all in this look. */
  CompletableFuture<ReservedWriter> nextWriter(boolean isBrief) {
    Reservations reservations = client.reservations();
    return isBrief ? reservations.nextBrief(standing) : reservations.next(standing);
  }

  /** Makes {@code writer} the only one, and then looks at what the earlier ones have left. */
  CompletableFuture<Site> take(ReservedWriter writer, Purpose purpose) {
    return writer.reserve(purpose, 0).thenCompose(done -> again());
  }
}
