package io.flotilla.copies.mirror;

import com.google.common.collect.Maps;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.client.AdminClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.handoff.Futures;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.Grant;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.ReservationResponse;
import io.flotilla.v1.UserChange;
import io.flotilla.v1.UserList;
import io.flotilla.v1.UserRecord;
import io.flotilla.v1.UserToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Carries users from a primary to its successor. A user that a promotion has copied is
 * <i>shared</i> by the two clusters, and each later promotion makes it what it is at the primary. A
 * user that the standby has made itself stays its own, even if the primary has one of that name.
 */
public final class SharedUsers {
  private final AdminClient standby;
  private final List<String> shared;
  private final Map<String, UserRecord> wanted;
  private final List<String> removedNames;
  private final Consumer<String> warn;

  private SharedUsers(
      AdminClient standby, List<String> shared, UserList primary, Consumer<String> warn) {
    this.standby = standby;
    this.shared = shared;
    this.wanted = byName(primary);
    this.removedNames = primary.getRemovedNamesList();
    this.warn = warn;
  }

  /** The primary's users in the reservation of shard 0; empty unless a mirror keeps them there. */
  public static Optional<UserList> ofPrimary(ReservationResponse first) {
    if (first.getPurpose() != Purpose.STANDBY) {
      return Optional.empty();
    }
    StandbyState state = Standby.stateOf(first.getMemo()).orElse(StandbyState.getDefaultInstance());
    try {
      return Optional.of(UserList.parseFrom(state.getUsers()))
          .filter(users -> users.getUsersCount() > 0);
    } catch (InvalidProtocolBufferException damaged) {
      throw Standby.lost();
    }
  }

  /**
   * Gives the standby the primary's users, and returns the names that are shared now. It can be
   * repeated after any step.
   *
   * @param shared what the promotion before this one has returned, at either cluster
   * @param primary empty if the mirror copies no users
   */
  public static CompletableFuture<List<String>> adopt(
      AdminClient standby, List<String> shared, UserList primary, Consumer<String> warn) {
    if (primary.getUsersCount() == 0) {
      return CompletableFuture.completedFuture(shared);
    }
    SharedUsers users = new SharedUsers(standby, shared, primary, warn);
    return standby
        .self()
        .thenCompose(
            self ->
                standby
                    .exportUsers()
                    .thenCompose(own -> users.adopt(byName(own), self.map(UserRecord::getName))));
  }

  private CompletableFuture<List<String>> adopt(
      Map<String, UserRecord> own, Optional<String> self) {
    UserList.Builder lacking = UserList.newBuilder().addAllRemovedNames(removedNames);
    List<String> names = new ArrayList<>();
    for (UserRecord user : wanted.values()) {
      UserRecord namesake = own.get(user.getName());
      if (namesake == null) {
        lacking.addUsers(user);
      }
      if (namesake == null || shared.contains(user.getName()) || changes(namesake).isEmpty()) {
        names.add(user.getName());
      }
    }
    CompletableFuture<?> done =
        lacking.getUsersCount() == 0 && removedNames.isEmpty()
            ? Steps.done()
            : standby.changeUser(UserChange.newBuilder().setRestore(lacking).build());
    return done.thenCompose(
            added ->
                Futures.all(
                    own.values().stream()
                        .filter(user -> shared.contains(user.getName()))
                        .map(user -> update(user, self.equals(Optional.of(user.getName()))))
                        .toList()))
        .thenApply(updated -> names);
  }

  private CompletableFuture<Void> update(UserRecord user, boolean isSelf) {
    List<UserChange.Builder> changes = changes(user);
    // SAFETY the-promoter-keeps-its-login: it has yet to open the cluster
    if (isSelf && changes.removeIf(change -> !change.hasToken())) {
      warnOf(user, "the promotion runs as this user");
    }
    CompletableFuture<Void> done = Steps.done();
    for (UserChange.Builder change : changes) {
      done = done.thenCompose(earlier -> make(change.setName(user.getName()).build(), user));
    }
    return done;
  }

  /** A change that the rules of users refuse must not keep the cluster from being promoted. */
  private CompletableFuture<Void> make(UserChange change, UserRecord user) {
    return standby
        .changeUser(change)
        .thenAccept(made -> made.getWarningsList().forEach(warn))
        .exceptionallyCompose(
            thrown -> {
              if (Futures.causeOf(thrown) instanceof FlotillaException refused
                  && refused.code() == FlotillaException.Code.INVALID_ARGUMENT) {
                warnOf(user, String.valueOf(refused.getMessage()));
                return Steps.done();
              }
              return CompletableFuture.failedFuture(thrown);
            });
  }

  private void warnOf(UserRecord user, String reason) {
    warn.accept(
        "user "
            + user.getName()
            + " was changed or removed at the primary, but not here ("
            + reason
            + "); repeat that with 'ctl user'");
  }

  /** What makes a user equal to the primary's. What it loses comes first, to make room. */
  private List<UserChange.Builder> changes(UserRecord from) {
    List<UserChange.Builder> changes = new ArrayList<>();
    UserRecord to = wanted.get(from.getName());
    if (to == null) {
      // SAFETY removed-users-stay-removed: a switch back would bring their logins back
      changes.add(UserChange.newBuilder().setRemove(true));
      return changes;
    }
    if (to.getBarsCertificates() && !from.getBarsCertificates()) {
      // The primary has given the name to another user, whom the old certificates must not reach.
      changes.add(UserChange.newBuilder().setRemove(true));
      changes.add(UserChange.newBuilder().setRestore(UserList.newBuilder().addUsers(to)));
      return changes;
    }
    for (Grant lost : minus(from.getGrantsList(), to.getGrantsList())) {
      changes.add(UserChange.newBuilder().setRevoke(lost.getPrefix()));
    }
    for (UserToken lost : minus(from.getTokensList(), to.getTokensList())) {
      changes.add(UserChange.newBuilder().setRevokeToken(lost.getId()));
    }
    for (Grant gained : minus(to.getGrantsList(), from.getGrantsList())) {
      changes.add(UserChange.newBuilder().setGrant(gained));
    }
    for (UserToken gained : minus(to.getTokensList(), from.getTokensList())) {
      changes.add(UserChange.newBuilder().setToken(gained));
    }
    if (!from.getPassword().equals(to.getPassword())) {
      changes.add(
          to.hasPassword()
              ? UserChange.newBuilder().setPassword(to.getPassword())
              : UserChange.newBuilder().setRemovePassword(true));
    }
    if (from.getMayBackUp() != to.getMayBackUp()) {
      changes.add(UserChange.newBuilder().setMayBackUp(to.getMayBackUp()));
    }
    return changes;
  }

  private static <T> List<T> minus(List<T> all, List<T> others) {
    return all.stream().filter(each -> !others.contains(each)).toList();
  }

  private static Map<String, UserRecord> byName(UserList users) {
    return Maps.uniqueIndex(users.getUsersList(), UserRecord::getName);
  }
}
