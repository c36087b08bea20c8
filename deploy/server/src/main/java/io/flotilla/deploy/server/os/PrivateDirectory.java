package io.flotilla.deploy.server.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps other users of the host out of a data directory. */
public final class PrivateDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(PrivateDirectory.class);

  /** The view "posix" knows only nine bits, and would clear the one that passes the group on. */
  private static final String MODE = "unix:mode";

  private static final int OTHERS = 0b111;
  private static final int STICKY = 1 << 9;

  private PrivateDirectory() {}

  /**
   * Takes the rights of other users away. It returns a warning if they can still get in: a volume
   * may belong to somebody else, and a sticky directory such as /tmp is there for all.
   */
  public static Optional<String> protect(Path dir) {
    try {
      int mode = (int) Files.getAttribute(dir, MODE);
      if ((mode & OTHERS) != 0 && (mode & STICKY) == 0) {
        Files.setAttribute(dir, MODE, mode & ~OTHERS);
      }
    } catch (IOException | UnsupportedOperationException refused) {
      LOG.debug("cannot set the permissions of {}", dir, refused);
    }
    return isOpen(dir)
        ? Optional.of(
            "every user of the host can read the data in " + dir + "; run chmod o-rwx on it")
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
