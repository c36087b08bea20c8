package io.flotilla.deploy.command;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Writes the small files of commands, which other programs may read at any time. */
public final class TextFiles {
  private TextFiles() {}

  /** The attribute for permissions as ls prints them, such as {@code rw-r--r--}. */
  public static FileAttribute<?> mode(String permissions) {
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
  }

  /** A reader never sees half of the text, and the attributes hold from its first byte. */
  public static void replace(Path file, String text, FileAttribute<?>... attributes)
      throws IOException {
    try (Replacement next = new Replacement(file)) {
      next.write(text, attributes);
      next.commit();
    }
  }

  /**
   * The next text of a file. Files that belong together are all written before any is committed.
   */
  public static final class Replacement implements Closeable {
    private final Path file;
    private final Path part;

    public Replacement(Path file) {
      this.file = file;
      this.part = file.resolveSibling(file.getFileName() + ".part");
    }

    /** Puts the text on disk, beside the file. */
    public void write(String text, FileAttribute<?>... attributes) throws IOException {
      Files.deleteIfExists(part);
      Files.createFile(part, attributes);
      try {
        Files.writeString(part, text, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
      } catch (IOException failure) {
        throw FileFailures.named(file, failure);
      }
    }

    /** Replaces the file. */
    public void commit() throws IOException {
      try {
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException failure) {
        throw FileFailures.named(file, failure);
      }
    }

    @Override
    public void close() throws IOException {
      Files.deleteIfExists(part);
    }
  }
}
