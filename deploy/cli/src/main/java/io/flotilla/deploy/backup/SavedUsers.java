package io.flotilla.deploy.backup;

import io.flotilla.base.FeatureLevel;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.UserChange;
import io.flotilla.v1.UserList;
import io.flotilla.v1.UserRecord;
import java.util.List;
import java.util.Optional;

/** Copies the users out of one cluster and into another. Their hashes travel only over TLS. */
public final class SavedUsers {
  private SavedUsers() {}

  /** The users with their hashes. It warns if there may be users that it cannot read. */
  public static UserList read(FlotillaClient client, Shell shell) {
    int level = Await.end(client.admin().status()).getFeatureLevel();
    Optional<UserList> users = level < FeatureLevel.FOURTH ? Optional.empty() : export(client);
    if (users.isEmpty() && level >= FeatureLevel.THIRD && mayHaveUsers(client)) {
      shell.warn("the users are not saved, because that needs TLS and feature level 4");
    }
    return users.orElse(UserList.getDefaultInstance());
  }

  /**
   * Adds the users that the cluster lacks. If it had none, its checks begin, and {@code client} may
   * lose its rights.
   */
  public static void restore(FlotillaClient client, UserList saved, Shell shell) {
    if (saved.getUsersCount() == 0) {
      return;
    }
    List<UserRecord> own = Await.end(client.admin().exportUsers()).getUsersList();
    UserChange change = UserChange.newBuilder().setRestore(saved).build();
    Await.end(client.admin().changeUser(change)).getWarningsList().forEach(shell::warn);
    List<String> kept =
        saved.getUsersList().stream()
            .filter(user -> own.stream().anyMatch(other -> isAnotherOfThatName(user, other)))
            .map(UserRecord::getName)
            .toList();
    shell.say("restored %d users", saved.getUsersCount() - kept.size());
    if (!kept.isEmpty()) {
      shell.warn("the cluster keeps its own grants, passwords and tokens for the users " + kept);
    }
  }

  /** The users of a cluster at feature level 4, unless the connection has no TLS. */
  static Optional<UserList> export(FlotillaClient client) {
    try {
      return Optional.of(Await.end(client.admin().exportUsers()));
    } catch (FlotillaException refused) {
      if (refused.code() != FlotillaException.Code.INVALID_ARGUMENT) {
        throw refused;
      }
      return Optional.empty();
    }
  }

  private static boolean mayHaveUsers(FlotillaClient client) {
    try {
      return Await.end(client.admin().users()).getUsersCount() > 0;
    } catch (FlotillaException unknown) {
      return true;
    }
  }

  private static boolean isAnotherOfThatName(UserRecord saved, UserRecord own) {
    return own.getName().equals(saved.getName())
        && !own.toBuilder().setNumber(saved.getNumber()).build().equals(saved);
  }
}
