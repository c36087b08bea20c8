package io.flotilla.deploy.command;

import picocli.CommandLine.Option;

/** The options of a command whose verdict is negative after a warning. */
public final class Strictness {
  @Option(names = "--strict", description = "Exit with 1 after any warning (default).")
  private boolean isDemanded;

  @Option(names = "--no-strict", description = "Only print the warnings.")
  private boolean isWaived;

  public boolean isStrict() {
    return isDemanded || !isWaived;
  }
}
