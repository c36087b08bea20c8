package io.flotilla.deploy.server.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps other users of the host out of a data directory, which holds the password hashes. */
public final class PrivateDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(PrivateDirectory.class);
  private static final Set<PosixFilePermission> OTHERS =
      PosixFilePermissions.fromString("------rwx");

  private PrivateDirectory() {}

  /** Closes a new directory. An older one only gets a warning: other programs may read its logs. */
  public static Optional<String> protect(Path dir, boolean isNew) {
    try {
      Set<PosixFilePermission> granted = new HashSet<>(Files.getPosixFilePermissions(dir));
      if (isNew && granted.removeAll(OTHERS)) {
        Files.setPosixFilePermissions(dir, granted);
      }
    } catch (IOException | UnsupportedOperationException refused) {
      LOG.debug("cannot set the permissions of {}", dir, refused);
    }
    return isOpen(dir)
        ? Optional.of(
            "every user of the host can read the data and password hashes in "
                + dir
                + "; run chmod o-rwx on it")
        : Optional.empty();
  }

  private static boolean isOpen(Path dir) {
    try {
      for (Path each = dir.toRealPath(); each != null; each = each.getParent()) {
        if (!Files.getPosixFilePermissions(each).contains(PosixFilePermission.OTHERS_EXECUTE)) {
          return false;
        }
      }
      return true;
    } catch (IOException | UnsupportedOperationException unknown) {
      return false;
    }
  }
}
