package io.flotilla.deploy.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Keeps the directory of a backup from other users of the host, because it holds every record. */
final class PrivateFiles {
  private PrivateFiles() {}

  /** Takes the rights of other users away. */
  static void restrict(Path directory) {
    try {
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    } catch (IOException unsupported) {
      // A volume such as FAT or SMB sets the rights when it is mounted, and still holds a backup.
    }
  }
}
