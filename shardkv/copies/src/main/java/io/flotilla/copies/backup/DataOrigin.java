package io.flotilla.copies.backup;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.client.reserve.ClusterStanding;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.mirror.SharedUsers;
import io.flotilla.v1.ReservationResponse;
import io.flotilla.v1.UserList;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Whose data a cluster holds: its own, or that of a primary.
 *
 * @param first the reservation of shard 0
 */
record DataOrigin(ReservationResponse first) {
  static final DataOrigin ITSELF = new DataOrigin(ReservationResponse.getDefaultInstance());

  /** The alert FlotillaStandbyBehind has the same limit. */
  private static final Duration LAG_MAX = Duration.ofMinutes(1);

  /** Empty if shard 0 does not answer in time. */
  static Optional<DataOrigin> ask(FlotillaClient client, CopySeams seams, Duration patience) {
    return seams.awaitAtMost(
        client
            .reservations()
            .first()
            .thenApply(DataOrigin::new)
            .exceptionallyCompose(thrown ->
                Futures.causeOf(thrown) instanceof FlotillaException refused && refused.isDenial()
                    ? CompletableFuture.completedFuture(ITSELF)
                    : CompletableFuture.failedFuture(thrown)),
        patience);
  }

  /** The users that belong to the keys. */
  UserList users(UserList own) {
    return SharedUsers.ofPrimary(first).orElse(own);
  }

  /** A warning if a copy that is taken {@code now} may lack many writes of the primary. */
  Optional<String> staleness(Instant now) {
    if (ClusterStanding.of(first, List.of()) == ClusterStanding.REPLACED) {
      return Optional.of("the cluster is demoted, so this copy lacks the writes of its successor");
    }
    Instant moment = Instant.ofEpochMilli(first.getMomentMs());
    if (ClusterRole.of(first) != ClusterRole.STANDBY || !moment.plus(LAG_MAX).isBefore(now)) {
      return Optional.empty();
    }
    String state = first.getMomentMs() == 0 ? "in a full copy" : "at " + moment;
    return Optional.of("the cluster is a standby that is still " + state + "; check its mirror");
  }
}
