package io.flotilla.copies.backup;

import io.flotilla.base.text.Plural;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.copies.CopySeams;
import io.flotilla.v1.UserChange;
import io.flotilla.v1.UserList;
import io.flotilla.v1.UserRecord;
import java.util.List;
import java.util.Optional;

/** Copies the users out of one cluster and into another. Their hashes travel only over TLS. */
public final class SavedUsers {
  private SavedUsers() {}

  /** The users with their hashes. It warns if there may be users that it cannot read. */
  static UserList read(FlotillaClient client, CopySeams seams, DataOrigin origin) {
    Optional<UserList> users = export(client, seams).map(origin::users);
    if (users.isEmpty() && mayHaveUsers(client, seams)) {
      seams.warn("the users are not saved, because that needs TLS ");
    }
    return users.orElse(UserList.getDefaultInstance());
  }

  /**
   * Adds the users that the cluster lacks. If it had none, its checks begin, and {@code client} may
   * lose its rights.
   */
  public static void restore(FlotillaClient client, UserList saved, CopySeams seams) {
    if (saved.getUsersCount() == 0) {
      return;
    }
    List<UserRecord> own = seams.await(client.admin().exportUsers()).getUsersList();
    UserChange change = UserChange.newBuilder().setRestore(saved).build();
    seams.await(client.admin().changeUser(change)).getWarningsList().forEach(seams::warn);
    List<String> kept =
        saved.getUsersList().stream()
            .filter(user -> own.stream().anyMatch(other -> isAnotherOfThatName(user, other)))
            .map(UserRecord::getName)
            .toList();
    seams.say("restored %s", Plural.of(saved.getUsersCount() - kept.size(), "user"));
    if (!kept.isEmpty()) {
      seams.warn("the cluster keeps its own grants, passwords and tokens for the users " + kept);
    }
  }

  /** The users of a cluster, unless the connection has no TLS. */
  public static Optional<UserList> export(FlotillaClient client, CopySeams seams) {
    try {
      return Optional.of(seams.await(client.admin().exportUsers()));
    } catch (FlotillaException refused) {
      if (refused.code() != FlotillaException.Code.INVALID_ARGUMENT) {
        throw refused;
      }
      return Optional.empty();
    }
  }

  private static boolean mayHaveUsers(FlotillaClient client, CopySeams seams) {
    try {
      return seams.await(client.admin().users()).getUsersCount() > 0;
    } catch (FlotillaException unknown) {
      return true;
    }
  }

  private static boolean isAnotherOfThatName(UserRecord saved, UserRecord own) {
    return own.getName().equals(saved.getName())
        && !own.toBuilder().setNumber(saved.getNumber()).build().equals(saved);
  }
}
