package io.flotilla.deploy.command;

import io.flotilla.base.text.Reasons;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file that a command reads: a regular file, a pipe, or {@code -} for standard input. */
public record InputFile(String argument) {
  /** Whether a second {@link #open} gives the content again. */
  public boolean isRegular() {
    return !isStandardInput() && Files.isRegularFile(path());
  }

  /** Opens the file, or ends the command with the cause. */
  public InputStream open(Shell shell) {
    if (isStandardInput()) {
      return shell.in();
    }
    if (Files.isDirectory(path())) {
      throw CommandFailure.usage("%s: is a directory", argument);
    }
    try {
      return Files.newInputStream(path());
    } catch (IOException refused) {
      throw CommandFailure.usage("%s", Reasons.of(refused));
    }
  }

  /** The name for messages. */
  @Override
  public String toString() {
    return isStandardInput() ? "standard input" : argument;
  }

  private boolean isStandardInput() {
    return argument.equals("-");
  }

  private Path path() {
    return TypedPath.of(argument);
  }
}
