package io.flotilla.deploy.command;

import io.flotilla.base.text.Reasons;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** A failed write or sync says only "Input/output error", which leaves the user to guess where. */
public final class FileFailures {
  private FileFailures() {}

  /** The failure with the name of {@code file}, unless it names a file already. */
  public static IOException named(Path file, IOException failure) {
    return failure instanceof FileSystemException
        ? failure
        : new IOException(file + ": " + Reasons.of(failure), failure);
  }
}
