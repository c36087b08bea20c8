package io.flotilla.copies.mirror;

import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Range;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.handoff.Futures;
import io.flotilla.v1.ReservationResponse;
import io.flotilla.v1.UserList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The cluster that a mirror reads. It marks its failures, so that messages name the side. */
final class Primary {
  /** A failure of a call to the primary. */
  static final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;

    final FlotillaException reason;

    Failure(FlotillaException reason) {
      super(reason);
      this.reason = reason;
    }
  }

  /** What the standby needs of the primary beside its keys. */
  record Facts(ShardMap map, UserList users, ReservationResponse role) {}

  private Primary() {}

  static <T> CompletableFuture<T> ask(CompletableFuture<T> call) {
    return Steps.onFailure(
        call, any -> true, known -> CompletableFuture.failedFuture(new Failure(known)));
  }

  /** The failure of a call to either cluster, with a message that says to which. */
  static Optional<FlotillaException> named(Throwable thrown) {
    String side = Futures.causeOf(thrown) instanceof Failure ? "the primary: " : "the standby: ";
    return reasonOf(thrown)
        .map(known -> new FlotillaException(known.code(), side + known.getMessage()));
  }

  static Optional<FlotillaException> reasonOf(Throwable thrown) {
    Throwable cause = Futures.causeOf(thrown);
    Throwable reason = cause instanceof Failure marked ? marked.reason : cause;
    return reason instanceof FlotillaException known ? Optional.of(known) : Optional.empty();
  }

  /** The backup right allows a cut, but not the copy that would follow. */
  static CompletableFuture<Cut> cut(FlotillaClient client) {
    Range first = Range.all().keysOnly().pageSize(1);
    return ask(client.cut().thenCombine(client.scan(first), (cut, readable) -> cut));
  }

  static CompletableFuture<Facts> facts(MirrorSetting setting) {
    FlotillaClient client = setting.primary();
    CompletableFuture<ShardMap> map = client.admin().query(-1);
    CompletableFuture<UserList> users = users(setting);
    // Nodes of release 0.4.0 refuse this call, and their clusters have no lineage.
    CompletableFuture<ReservationResponse> role =
        Steps.onFailure(
            client.reservations().role(),
            failure -> !failure.isTransient(),
            refused -> CompletableFuture.completedFuture(ReservationResponse.getDefaultInstance()));
    return ask(CompletableFuture.allOf(map, users, role))
        .thenCompose(done -> requireUsers(setting, users.join()))
        .thenApply(done -> new Facts(map.join(), users.join(), role.join()));
  }

  /** A cluster without TLS refuses the question, because it cannot have users. */
  private static CompletableFuture<UserList> users(MirrorSetting setting) {
    UserList none = UserList.getDefaultInstance();
    return setting.withUsers()
        ? Steps.orElse(setting.primary().admin().exportUsers(), Code.INVALID_ARGUMENT, none)
        : CompletableFuture.completedFuture(none);
  }

  /** The users without their secrets. Unlike their export, the backup right is not enough. */
  static CompletableFuture<UserList> usersForAdmin(FlotillaClient client) {
    return Steps.orElse(
        client.admin().users(), Code.INVALID_ARGUMENT, UserList.getDefaultInstance());
  }

  /** Without users of its own, the standby would show all keys to everyone with a certificate. */
  private static CompletableFuture<Void> requireUsers(MirrorSetting setting, UserList ofPrimary) {
    if (ofPrimary.getUsersCount() == 0) {
      return Steps.done();
    }
    return usersForAdmin(setting.standby())
        .thenAccept(
            found -> {
              if (found.getUsersCount() == 0) {
                throw new StandbyRefusal(
                    "the primary has users and the standby has none; add an admin to the standby, or give --no-users");
              }
            });
  }

  static long highestEpoch(ShardMap map) {
    return map.shards().stream().mapToLong(ShardEntry::epoch).max().orElse(0);
  }
}
