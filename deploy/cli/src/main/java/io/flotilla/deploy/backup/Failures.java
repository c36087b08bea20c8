package io.flotilla.deploy.backup;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaException;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.storage.DamagedFile;
import io.flotilla.copies.storage.StoreFailure;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import java.io.IOException;

/** The exit codes of backups, the archive and restores. */
public final class Failures {
  private Failures() {}

  /** The exit code for a failure of their logic. */
  public static int exit(CopyFailure failure) {
    return switch (failure.kind()) {
      case BAD_INPUT -> Exit.USAGE;
      case REFUSED -> Exit.NO;
      case UNAVAILABLE -> Exit.UNAVAILABLE;
      case UNFINISHED ->
          failure.getCause() instanceof FlotillaException known
              ? Exit.afterAnEffect(Exit.of(known.code()))
              : Exit.UNKNOWN;
    };
  }

  /** Ends a command that writes a backup. A wrong, missing or damaged file is bad input. */
  static CommandFailure ofWriter(IOException failure) {
    boolean mayPass = failure instanceof StoreFailure store && store.mayPass();
    return CommandFailure.of(mayPass ? Exit.UNAVAILABLE : Exit.USAGE, "%s", Reasons.of(failure));
  }

  /** Ends a command that reads backups. Damage is an answer there, and no bad input. */
  static CommandFailure ofReader(IOException failure) {
    return failure instanceof DamagedFile
        ? CommandFailure.of(Exit.NO, "%s", Reasons.of(failure))
        : ofWriter(failure);
  }
}
