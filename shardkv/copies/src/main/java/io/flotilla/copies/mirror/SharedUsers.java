package io.flotilla.copies.mirror;

import com.google.common.collect.Maps;
import io.flotilla.client.AdminClient;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.copies.CopySeams;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.Grant;
import io.flotilla.v1.ReservationResponse;
import io.flotilla.v1.UserChange;
import io.flotilla.v1.UserList;
import io.flotilla.v1.UserQuota;
import io.flotilla.v1.UserRecord;
import io.flotilla.v1.UserToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Carries users from a primary to its successor. A user that a promotion has copied is
 * <i>shared</i> by the two clusters, and each later promotion makes it what it is at the primary. A
 * user that the standby has made itself stays its own, even if the primary has one of that name.
 */
public final class SharedUsers {
  private final ClusterConnection standby;
  private final List<String> shared;
  private final Map<String, UserRecord> wanted;
  private final List<String> removedNames;
  private final Consumer<String> warn;

  private SharedUsers(
      ClusterConnection standby, List<String> shared, UserList primary, Consumer<String> warn) {
    this.standby = standby;
    this.shared = shared;
    this.wanted = byName(primary);
    this.removedNames = primary.getRemovedNamesList();
    this.warn = warn;
  }

  /** The primary's users in the reservation of shard 0; empty unless a mirror keeps them there. */
  public static Optional<UserList> ofPrimary(ReservationResponse first) {
    if (ClusterRole.of(first) != ClusterRole.STANDBY) {
      return Optional.empty();
    }
    StandbyState state =
        StandbyWriter.stateOf(first.getMemo()).orElse(StandbyState.getDefaultInstance());
    return Optional.of(StandbyWriter.parse(UserList.parser(), state.getUsers()))
        .filter(users -> users.getUsersCount() > 0);
  }

  /**
   * Gives the standby the primary's users, and returns the names that are shared now. It can be
   * repeated after any step.
   *
   * @param shared what the promotion before this one has returned, at either cluster
   * @param primary empty if the mirror copies no users
   */
  public static List<String> adopt(
      FlotillaClient standby,
      CopySeams seams,
      List<String> shared,
      UserList primary,
      Consumer<String> warn) {
    return primary.getUsersCount() == 0
        ? shared
        : new SharedUsers(new ClusterConnection(standby, seams, ""), shared, primary, warn).adopt();
  }

  /**
   * Warns of the shared users that differ between an old primary and its successor. Only the keys
   * have a history, so nothing shows which of the two has changed a user. It also names those that
   * never reached the successor. They stay, because one may be the login of the mirror itself.
   */
  public static void warnOfDifferences(
      FlotillaClient old,
      CopySeams seams,
      List<String> shared,
      UserList successor,
      Consumer<String> warn) {
    if (shared.isEmpty() || successor.getUsersCount() == 0) {
      return;
    }
    ClusterConnection link = new ClusterConnection(old, seams, "");
    Map<String, UserRecord> own = byName(link.await(old.admin().exportUsers()));
    SharedUsers users = new SharedUsers(link, shared, successor, warn);
    List<String> names = users.differing(own);
    if (!names.isEmpty()) {
      warn.accept(
          "the users "
              + names
              + " differ between the old primary and its successor, whose state counts; if you"
              + " have changed or removed one at the old primary, make the same change with"
              + " 'ctl user'");
    }
    List<String> unshared = users.unshared(own);
    if (!unshared.isEmpty()) {
      warn.accept(
          "the users "
              + unshared
              + " exist only at the old primary, where they keep their rights, also after a switch"
              + " back; remove those that you no longer want there with 'ctl user remove'");
    }
  }

  private List<String> unshared(Map<String, UserRecord> own) {
    return own.keySet().stream()
        .filter(name -> !shared.contains(name) && !wanted.containsKey(name))
        .toList();
  }

  private List<String> differing(Map<String, UserRecord> own) {
    return shared.stream()
        .filter(name ->
            Optional.ofNullable(own.get(name))
                .map(user -> !changes(user).isEmpty())
                .orElse(wanted.containsKey(name)))
        .toList();
  }

  private List<String> adopt() {
    AdminClient admin = standby.client().admin();
    Optional<String> self = standby.await(admin.self()).map(UserRecord::getName);
    Map<String, UserRecord> own = byName(standby.await(admin.exportUsers()));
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
    if (lacking.getUsersCount() > 0 || !removedNames.isEmpty()) {
      standby.await(admin.changeUser(UserChange.newBuilder().setRestore(lacking).build()));
    }
    own.values().stream()
        .filter(user -> shared.contains(user.getName()))
        .forEach(user -> update(user, self.equals(Optional.of(user.getName()))));
    return names;
  }

  private void update(UserRecord user, boolean isSelf) {
    List<UserChange.Builder> changes = changes(user);
    // SAFETY the-promoter-keeps-its-login: it has yet to open the cluster
    if (isSelf && changes.removeIf(change -> !change.hasToken())) {
      warnOf(user, "the promotion runs as this user");
    }
    changes.forEach(change -> make(change.setName(user.getName()).build(), user));
  }

  /** A change that the rules of users refuse must not keep the cluster from being promoted. */
  private void make(UserChange change, UserRecord user) {
    try {
      standby.await(standby.client().admin().changeUser(change)).getWarningsList().forEach(warn);
    } catch (FlotillaException refused) {
      if (refused.code() != FlotillaException.Code.INVALID_ARGUMENT) {
        throw refused;
      }
      warnOf(user, String.valueOf(refused.getMessage()));
    }
  }

  private void warnOf(UserRecord user, String reason) {
    warn.accept(
        "user "
            + user.getName()
            + " was changed or removed at the primary, but not here ("
            + reason
            + "); make the same change with 'ctl user'");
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
    if (!from.getQuota().equals(to.getQuota())) {
      // A change leaves the limits alone that it lacks, so those are given as 0.
      UserQuota.Builder none = UserQuota.newBuilder().setBytes(0).setRequestsPerSecond(0);
      changes.add(UserChange.newBuilder().setQuota(none.mergeFrom(to.getQuota())));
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
