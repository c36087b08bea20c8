package io.flotilla.deploy.backup;

import io.flotilla.copies.restore.Restore;
import io.flotilla.copies.restore.RestoreRisk;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.data.Arguments;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Option;

/** The options that say what a restore writes. Each {@link RestoreRisk} has a flag of its own. */
final class RestoreOptions {
  @Option(
      names = "--prefix",
      paramLabel = "P",
      description =
          "Restore only the keys that start with P into a running cluster; needs --replace if a"
              + " live key would be changed or deleted.")
  private Optional<String> prefix = Optional.empty();

  @Option(
      names = "--replace",
      description =
          "With --prefix: give live keys their saved values, and delete those that the backup"
              + " lacks.")
  private boolean replaces;

  @Option(
      names = "--exact",
      description =
          "Treat --prefix as one whole key, such as a collection, and leave longer keys unchanged.")
  private boolean isExact;

  @Option(
      names = "--replace-all",
      description =
          "Like --prefix with --replace, but for all keys; the cluster rejects reads and writes meanwhile.")
  private boolean replacesAll;

  @Option(
      names = "--into-prefix",
      paramLabel = "Q",
      description =
          "Restore next to the live keys, replacing --prefix with Q in each key; Q must be"
              + " unused unless you give --overwrite or --only-missing.")
  private Optional<String> into = Optional.empty();

  @Option(
      names = "--only-missing",
      description =
          "Only add the keys that a running cluster lacks; can be combined with --prefix.")
  private boolean isOnlyMissing;

  @Option(
      names = "--overwrite",
      description =
          "Allow a cluster that holds data; keys in the backup are overwritten, and other"
              + " keys are kept.")
  private boolean overwrites;

  @Option(
      names = "--accept-incomplete",
      description =
          "Allow an incomplete or partial backup, such as the directory of 'ctl recover';"
              + " over live keys, skip the backup's broken collections.")
  private boolean acceptsIncomplete;

  @Option(
      names = "--accept-empty",
      description =
          "With --prefix or --replace-all: delete all selected keys if the backup has none"
              + " of them.")
  private boolean acceptsEmpty;

  @Option(
      names = "--accept-unready-indexes",
      description =
          "Allow a mix of saved and live keys in a table; its indexes must then be built again.")
  private boolean acceptsUnreadyIndexes;

  @Option(names = "--no-users", description = "Do not restore users.")
  private boolean isWithoutUsers;

  /** Ends the command if the options do not fit together. */
  Restore.Options checked(Shell shell) {
    if (into.isPresent() || isOnlyMissing) {
      checkAdding();
    } else if (replacesAll && (prefix.isPresent() || overwrites)) {
      throw CommandFailure.usage("--replace-all takes neither --prefix nor --overwrite");
    } else if (prefix.isPresent() && overwrites) {
      throw CommandFailure.usage(
          "--prefix takes --overwrite only with --into-prefix; with --replace, it overwrites its keys"
              + " and deletes those that the backup does not have");
    }
    if (replaces && mode() != Restore.Mode.REPLACE) {
      throw CommandFailure.usage(
          "--replace needs --prefix, without --only-missing and --into-prefix");
    }
    if (acceptsEmpty && prefix.isEmpty() && !replacesAll) {
      throw CommandFailure.usage("--accept-empty needs --prefix or --replace-all");
    }
    if (isExact && prefix.orElse("").isEmpty()) {
      throw CommandFailure.usage("--exact needs --prefix with the key");
    }
    // An unset variable in a script must not widen the restore.
    if (prefix.filter(String::isEmpty).isPresent()) {
      throw CommandFailure.usage("--prefix is empty; to replace all keys, give only --replace-all");
    }
    String from = prefix.orElse("");
    return new Restore.Options(
        mode(),
        Arguments.bytes(from),
        Arguments.bytes(into.orElse(from)),
        risks(),
        !isWithoutUsers,
        isExact);
  }

  /** Whether the restore would replace the keys of a prefix, and the user has not allowed that. */
  boolean mustKeepLiveKeys() {
    return mode() == Restore.Mode.REPLACE && !replaces && !replacesAll;
  }

  /** Whether restored keys take their old places beside keys that stay as they are. */
  boolean leavesNewerKeys() {
    return into.isEmpty() && (isOnlyMissing || overwrites || prefix.isPresent());
  }

  private void checkAdding() {
    if (replacesAll || acceptsEmpty || (isOnlyMissing && overwrites)) {
      throw CommandFailure.usage(
          isOnlyMissing
              ? "--only-missing takes none of --replace-all, --overwrite and --accept-empty"
              : "--into-prefix takes neither --replace-all nor --accept-empty");
    }
    if (into.filter(String::isEmpty).isPresent() || prefix.filter(String::isEmpty).isPresent()) {
      throw CommandFailure.usage("a prefix is empty; leave --prefix out for all keys");
    }
    if (into.isPresent() && into.equals(prefix)) {
      throw CommandFailure.usage("--into-prefix must differ from --prefix");
    }
  }

  private Restore.Mode mode() {
    if (isOnlyMissing) {
      return Restore.Mode.ONLY_MISSING;
    }
    if (into.isPresent()) {
      return Restore.Mode.BESIDE;
    }
    return prefix.isPresent() || replacesAll ? Restore.Mode.REPLACE : Restore.Mode.CLUSTER;
  }

  private Set<RestoreRisk> risks() {
    Set<RestoreRisk> risks = EnumSet.noneOf(RestoreRisk.class);
    if (acceptsIncomplete) {
      risks.add(RestoreRisk.INCOMPLETE_BACKUP);
    }
    if (overwrites) {
      risks.add(RestoreRisk.OVERWRITE);
    }
    if (acceptsEmpty) {
      risks.add(RestoreRisk.EMPTY_BACKUP);
    }
    if (acceptsUnreadyIndexes) {
      risks.add(RestoreRisk.UNREADY_INDEXES);
    }
    if (replacesAll) {
      risks.add(RestoreRisk.OUTAGE);
    }
    return risks;
  }
}
