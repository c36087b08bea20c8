package io.flotilla.deploy.command;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;

/**
 * Writes keys, values or logs where other users cannot read them. The umask decides on the group.
 */
public final class PrivateFile {
  private static final Set<PosixFilePermission> OTHERS =
      PosixFilePermissions.fromString("------rwx");

  private PrivateFile() {}

  /** Opens a file that must not exist yet. */
  public static OutputStream create(Path file) throws IOException {
    return open(file, CREATE_NEW, WRITE);
  }

  /** Opens a file in place of its old content. It may also be a pipe or a device. */
  public static OutputStream overwrite(Path file) throws IOException {
    if (Files.isRegularFile(file)) {
      closeToOthers(file);
    }
    return open(file, CREATE, TRUNCATE_EXISTING, WRITE);
  }

  private static void closeToOthers(Path file) throws IOException {
    Set<PosixFilePermission> granted = new HashSet<>(Files.getPosixFilePermissions(file));
    try {
      if (granted.removeAll(OTHERS)) {
        Files.setPosixFilePermissions(file, granted);
      }
    } catch (FileSystemException notOurs) {
      // Its owner, or its file system, has decided who reads it.
    }
  }

  private static OutputStream open(Path file, OpenOption... options) throws IOException {
    return Channels.newOutputStream(
        Files.newByteChannel(file, Set.of(options), TextFiles.mode("rw-rw----")));
  }
}
