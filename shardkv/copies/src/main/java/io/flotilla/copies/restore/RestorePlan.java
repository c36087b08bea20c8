package io.flotilla.copies.restore;

import io.flotilla.base.text.Plural;
import io.flotilla.copies.tables.TablePlan;
import io.flotilla.v1.UserList;
import io.flotilla.v1.UserRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a restore does beside writing its keys, in every mode. Pure.
 *
 * <p>All follows from the {@link RestoreFacts}, and the other classes only carry it out. So no mode
 * can leave out what another does, such as raising the versions.
 *
 * <p>A repetition needs no stored plan, because an unfinished restore changes no fact that counts.
 * It keeps the cluster reserved, adds only users that a repetition would add, and leaves each table
 * the indexes that it had.
 *
 * @param reserves whether all other writers are kept out, so that no lease can be renewed
 * @param warnings what the user must learn also without a dry run
 * @param refusal why the plan must not be carried out
 */
record RestorePlan(
    boolean reserves,
    Versions versions,
    Users users,
    Receipts receipts,
    Expired expired,
    List<TablePlan> tables,
    List<String> warnings,
    Optional<String> refusal) {

  /** What becomes of the cluster's versions and fencing tokens. */
  enum Versions {
    CONTINUED("go on as they are"),
    RAISED("rise above all of the backup's cluster"),
    LOW("stay as they are, so those of the backup's cluster may be issued again");

    private final String words;

    Versions(String words) {
      this.words = words;
    }
  }

  /** What becomes of the receipts of idempotent transactions. */
  enum Receipts {
    AS_KEYS("are restored like other keys"),
    FOLLOW_PREFIX("go back with their work, if all of it lies in the prefix"),
    FOLLOW_ADDED_WORK("come back only with their work");

    private final String words;

    Receipts(String words) {
      this.words = words;
    }
  }

  /** What a record of the backup does once its deadline has passed. */
  enum Expired {
    LEFT_OUT("are left out"),
    RENEWED_OR_LEFT_OUT("are left out, unless the live key has a TTL, which it keeps"),
    RENEWED_OR_DELETED("delete the live key, unless it has a TTL, which it keeps");

    private final String words;

    Expired(String words) {
      this.words = words;
    }
  }

  /**
   * What becomes of the saved users.
   *
   * @param restored the cluster gets those of them that it lacks
   * @param removed the names of those that do not come back
   * @param comeLast whether they are the first users, which may lock this command out
   */
  record Users(UserList restored, List<String> removed, boolean comeLast) {
    static final Users UNCHANGED = new Users(UserList.getDefaultInstance(), List.of(), false);

    private String words() {
      return restored.getUsersCount() == 0
          ? "stay as they are"
          : "are added if the cluster lacks them: "
              + restored.getUsersList().stream()
                  .map(UserRecord::getName)
                  .collect(Collectors.joining(", "));
    }
  }

  static RestorePlan of(RestoreFacts facts) {
    Restore.Options options = facts.options();
    List<TablePlan> tables =
        facts.tables().stream()
            .map(table -> TablePlan.of(table, facts.mode(), facts.isComplete()))
            .toList();
    Users users = usersOf(facts);
    Versions versions = versionsOf(options, facts.cluster());
    return new RestorePlan(
        options.replacesAll() || versions == Versions.RAISED,
        versions,
        users,
        receiptsOf(options),
        expiredOf(options),
        tables,
        warningsOf(facts, versions, users),
        refusalOf(facts, users, tables));
  }

  private static Optional<String> refusalOf(
      RestoreFacts facts, Users users, List<TablePlan> tables) {
    if (users.restored.getUsersCount() > 0 && facts.liveUsers().isEmpty()) {
      return Optional.of(
          "the backup has "
              + Plural.of(users.restored.getUsersCount(), "user")
              + ", and users need TLS, so nothing was restored; connect to a cluster with TLS, or"
              + " give --no-users to restore the keys without their protection");
    }
    return facts.options().accepts(RestoreRisk.UNREADY_INDEXES)
        ? Optional.empty()
        : TablePlan.refusal(tables, "restore");
  }

  private static List<String> warningsOf(RestoreFacts facts, Versions versions, Users users) {
    List<String> warnings = new ArrayList<>();
    if (facts.options().mode() == Restore.Mode.CLUSTER && !facts.cluster().isAdmin()) {
      warnings.add(
          Reserving.NO_ADMIN
              + ", so other writers are not kept out, versions and fencing tokens of the old"
              + " cluster may be issued again, and no users are restored");
    } else if (versions == Versions.LOW) {
      warnings.add(
          "the backup is of another cluster, whose versions and fencing tokens this one may issue"
              + " again; if it takes that cluster's place, restore all keys with --replace-all or"
              + " --overwrite");
    }
    if (!users.removed.isEmpty()) {
      warnings.add(
          "the cluster no longer has the saved users "
              + users.removed
              + ", and they do not come back");
    }
    return warnings;
  }

  private static Versions versionsOf(Restore.Options options, RestoreFacts.Cluster cluster) {
    if (options.replacesAll()) {
      return cluster.hasHigherVersions() ? Versions.CONTINUED : Versions.RAISED;
    } else if (options.mode() == Restore.Mode.CLUSTER && cluster.isAdmin()) {
      // The backup's own cluster must not lose its writers.
      return cluster.origin() == RestoreFacts.Origin.OWN && cluster.servesData()
          ? Versions.CONTINUED
          : Versions.RAISED;
    }
    // Only a reservation can set a floor, and these restores stop no writer.
    return cluster.hasHigherVersions() || !options.keepsNames() ? Versions.CONTINUED : Versions.LOW;
  }

  private static Users usersOf(RestoreFacts facts) {
    Restore.Options options = facts.options();
    if (!options.isOfAllKeys() || !options.withUsers() || !facts.cluster().isAdmin()) {
      return Users.UNCHANGED;
    }
    UserList live = facts.liveUsers().orElse(UserList.getDefaultInstance());
    List<String> liveNames = live.getUsersList().stream().map(UserRecord::getName).toList();
    // A cluster forgets old removals, but it has had each user of its own backup.
    boolean hasHadThem =
        facts.cluster().origin() != RestoreFacts.Origin.FOREIGN
            && (options.replacesAll() || !liveNames.isEmpty());
    UserList.Builder restored = facts.savedUsers().toBuilder().clearUsers();
    List<String> removed = new ArrayList<>();
    for (UserRecord user : facts.savedUsers().getUsersList()) {
      // SAFETY restores-revive-no-user: its old password and tokens would work again
      if (!liveNames.contains(user.getName())
          && (hasHadThem || live.getRemovedNamesList().contains(user.getName()))) {
        removed.add(user.getName());
      } else if (!hasHadThem) {
        restored.addUsers(user);
      }
    }
    return new Users(restored.build(), removed, liveNames.isEmpty());
  }

  private static Receipts receiptsOf(Restore.Options options) {
    if (!options.keepsNames()) {
      return Receipts.AS_KEYS;
    }
    return switch (options.mode()) {
      case ONLY_MISSING -> Receipts.FOLLOW_ADDED_WORK;
      case REPLACE -> options.prefix().isEmpty() ? Receipts.AS_KEYS : Receipts.FOLLOW_PREFIX;
      case CLUSTER, BESIDE -> Receipts.AS_KEYS;
    };
  }

  private static Expired expiredOf(Restore.Options options) {
    return switch (options.mode()) {
      case ONLY_MISSING -> Expired.LEFT_OUT;
      case REPLACE -> Expired.RENEWED_OR_DELETED;
      case CLUSTER, BESIDE -> options.overwrites() ? Expired.RENEWED_OR_LEFT_OUT : Expired.LEFT_OUT;
    };
  }

  /** What a dry run prints. */
  List<String> lines() {
    return Stream.concat(
            Stream.of(
                "versions " + versions.words,
                "users " + users.words(),
                "receipts " + receipts.words,
                "expired records " + expired.words),
            tables.stream().map(TablePlan::words))
        .toList();
  }
}
