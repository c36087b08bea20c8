package io.flotilla.copies.mirror;

import io.flotilla.base.shard.ShardEntry;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.handoff.Futures;
import io.flotilla.v1.UserList;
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

  /** What the standby needs of the primary's controller. */
  record Facts(long highestEpoch, UserList users) {}

  private final FlotillaClient client;
  private final boolean withUsers;

  Primary(FlotillaClient client, boolean withUsers) {
    this.client = client;
    this.withUsers = withUsers;
  }

  static <T> CompletableFuture<T> ask(CompletableFuture<T> call) {
    return call.exceptionallyCompose(
        thrown ->
            CompletableFuture.failedFuture(
                Futures.causeOf(thrown) instanceof FlotillaException known
                    ? new Failure(known)
                    : thrown));
  }

  /** The backup right allows a cut, but not the copy that may follow and spoil the standby. */
  CompletableFuture<Cut> cut() {
    Range first = Range.all().keysOnly().pageSize(1);
    return ask(client.cut().thenCombine(client.scan(first), (cut, readable) -> cut));
  }

  CompletableFuture<Facts> facts() {
    CompletableFuture<UserList> users =
        withUsers
            ? client.admin().exportUsers()
            : CompletableFuture.completedFuture(UserList.getDefaultInstance());
    return ask(
        client
            .admin()
            .query(-1)
            .thenApply(map -> map.shards().stream().mapToLong(ShardEntry::epoch).max().orElse(0))
            .thenCombine(users, Facts::new));
  }
}
