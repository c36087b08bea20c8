package io.flotilla.deploy.storage;

import io.flotilla.base.text.Reasons;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import java.io.IOException;

/** Ends a command after a failure of the storage. */
public final class Failures {
  private Failures() {}

  /** One line and an exit code: a wrong, missing or damaged file is bad input. */
  public static CommandFailure of(IOException failure) {
    int exit = failure instanceof StoreFailure store ? store.exit() : Exit.USAGE;
    return CommandFailure.of(exit, "%s", Reasons.of(failure));
  }
}
