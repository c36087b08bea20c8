package io.flotilla.deploy.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;

/** Writes the small files of commands, which other programs may read at any time. */
public final class TextFiles {
  private TextFiles() {}

  /** A reader never sees half of the text, and the attributes hold from its first byte. */
  public static void replace(Path file, String text, FileAttribute<?>... attributes)
      throws IOException {
    Path part = file.resolveSibling(file.getFileName() + ".part");
    Files.deleteIfExists(part);
    Files.createFile(part, attributes);
    try {
      Files.writeString(part, text, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException failure) {
      throw FileFailures.named(file, failure);
    } finally {
      Files.deleteIfExists(part);
    }
  }
}
