package io.flotilla.deploy.backup;

import com.google.protobuf.ByteString;
import io.flotilla.copies.backup.Restore;
import io.flotilla.copies.backup.Risk;
import io.flotilla.deploy.command.ByteText;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Shell;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that say what a restore writes. Each {@link Risk} has a flag of its own. */
final class RestoreOptions {
  @Option(
      names = "--prefix",
      paramLabel = "P",
      description =
          "Make only the keys that start with P as they are in the backup, in a running cluster."
              + " Those that the backup does not have are deleted.")
  private Optional<String> prefix = Optional.empty();

  @Option(
      names = "--replace-all",
      description = "Do what --prefix does, with all keys of a running cluster.")
  private boolean replacesAll;

  @Option(
      names = "--overwrite",
      description =
          "Accept a cluster that holds data. Records of the backup overwrite its keys, and other"
              + " keys stay.")
  private boolean overwrites;

  @Option(
      names = "--accept-incomplete",
      description = "Accept a marked or partial backup, such as the directory of ctl recover.")
  private boolean acceptsIncomplete;

  @Option(
      names = "--accept-empty",
      description =
          "With --prefix or --replace-all: delete all those keys if the backup has none of them.")
  private boolean acceptsEmpty;

  @Option(
      names = "--force",
      description =
          "Deprecated, because it takes all these risks at once. Give only the flag that a refusal"
              + " names.")
  private boolean force;

  @Option(names = "--no-users", description = "Leave out the users of the backup.")
  private boolean isWithoutUsers;

  /** Ends the command if the options do not fit together. */
  Restore.Options checked(Shell shell) {
    if (Stream.of(prefix.isPresent(), replacesAll, overwrites).filter(given -> given).count() > 1) {
      throw CommandFailure.usage("give only one of --prefix, --replace-all and --overwrite");
    }
    if (acceptsEmpty && prefix.isEmpty() && !replacesAll) {
      throw CommandFailure.usage("--accept-empty needs --prefix or --replace-all");
    }
    // An unset variable in a script must not widen the restore.
    if (prefix.filter(String::isEmpty).isPresent() && !force) {
      throw CommandFailure.usage("--prefix is empty; to replace all keys, give only --replace-all");
    }
    if (force) {
      shell.warn(
          "--force is deprecated, because it accepts an incomplete backup and also overwrites a"
              + " cluster that holds data; leave it out, and give the flag that a refusal names");
    }
    Optional<String> keys = replacesAll ? Optional.of("") : prefix;
    return new Restore.Options(
        keys.map(text -> ByteString.copyFrom(ByteText.bytes(text))), risks(), !isWithoutUsers);
  }

  /** Whether the user has said that the keys of a cluster in use are to be replaced. */
  boolean replacesLiveKeys() {
    return prefix.isPresent() || replacesAll || overwrites;
  }

  private Set<Risk> risks() {
    Set<Risk> risks = EnumSet.noneOf(Risk.class);
    if (force || acceptsIncomplete) {
      risks.add(Risk.INCOMPLETE_BACKUP);
    }
    if (force || overwrites) {
      risks.add(Risk.OVERWRITE);
    }
    if (force || acceptsEmpty) {
      risks.add(Risk.EMPTY_BACKUP);
    }
    return risks;
  }
}
