package io.flotilla.copies.mirror;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.ReservationResponse;
import io.flotilla.v1.SiteRecord;
import io.flotilla.v1.UserList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * What the standby needs of the primary beside its keys.
 *
 * @param state the primary's own memo, which only an admin may read
 */
record PrimaryMetadata(
    ShardMap map,
    UserList users,
    ReservationResponse role,
    Optional<StandbyState> state,
    List<SiteRecord> sites) {
  /** Whether the primary follows another cluster itself. */
  boolean isStandby() {
    return state.filter(own -> own.getPhase() != StandbyState.Phase.PROMOTED).isPresent();
  }

  static PrimaryMetadata of(MirrorContext context) {
    return new Question(context).answer();
  }

  /** A cluster without TLS refuses the question, because it cannot have users. */
  static UserList users(ClusterConnection link, CompletableFuture<UserList> call) {
    return link.awaitUnless(failure -> failure.code() == Code.INVALID_ARGUMENT, call)
        .orElse(UserList.getDefaultInstance());
  }

  /** The calls for the facts, which run while the mirror goes on. */
  static final class Question {
    private final MirrorContext context;
    private final CompletableFuture<ShardMap> map;
    private final CompletableFuture<ReservationResponse> role;
    private final CompletableFuture<ReservationResponse> first;
    private final CompletableFuture<List<SiteRecord>> sites;
    private final CompletableFuture<UserList> users;
    private final CompletableFuture<UserList> ofStandby;

    Question(MirrorContext context) {
      CompletableFuture<UserList> none =
          CompletableFuture.completedFuture(UserList.getDefaultInstance());
      this.context = context;
      this.map = context.primary().admin().query(-1);
      this.role = context.primary().reservations().role();
      this.first = context.primary().reservations().first();
      this.sites = context.primary().admin().sites();
      this.users = context.withUsers() ? context.primary().admin().exportUsers() : none;
      this.ofStandby = context.withUsers() ? context.standby().admin().users() : none;
    }

    boolean isAnswered() {
      return Stream.of(map, role, first, sites, users, ofStandby)
          .allMatch(CompletableFuture::isDone);
    }

    PrimaryMetadata answer() {
      ClusterConnection primary = context.source();
      UserList ofPrimary = users(primary, users);
      // Without users of its own, the standby would show all keys to everyone with a certificate.
      if (ofPrimary.getUsersCount() > 0
          && users(context.target(), ofStandby).getUsersCount() == 0) {
        throw new StandbyRefusal(
            "the primary has users and the standby has none; add an admin to the standby, or give --no-users");
      }
      ReservationResponse none = ReservationResponse.getDefaultInstance();
      return new PrimaryMetadata(
          primary.await(map),
          ofPrimary,
          ifAllowed(role, none),
          StandbyWriter.stateOf(ifAllowed(first, none).getMemo()),
          ifAllowed(sites, List.of()));
    }

    /** Nodes refuse some calls if the mirror is no admin. */
    private <T> T ifAllowed(CompletableFuture<T> call, T none) {
      return context.source().awaitUnless(failure -> !failure.isTransient(), call).orElse(none);
    }
  }
}
