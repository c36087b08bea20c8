package io.flotilla.deploy.server.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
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

  /** What can hold keys, values or password hashes. The disk creates its new entries closed. */
  private static final List<String> WITH_DATA =
      List.of("wal", "groups", "changes", "logs", "users", "journal");

  private PrivateDirectory() {}

  /**
   * Takes the rights of other users away. A volume may belong to somebody else, and a sticky
   * directory such as /tmp is there for all. In those, it closes the node's own entries instead.
   *
   * @return a warning if others can still read data
   */
  public static Optional<String> protect(Path dir) {
    close(dir);
    if (!isOpen(dir)) {
      return Optional.empty();
    }
    List<Path> entries = WITH_DATA.stream().map(dir::resolve).toList();
    entries.forEach(PrivateDirectory::close);
    return entries.stream().anyMatch(PrivateDirectory::admitsOthers)
        ? Optional.of(
            "every user of the host can read the data in " + dir + "; run chmod o-rwx on it")
        : Optional.empty();
  }

  private static void close(Path path) {
    try {
      int mode = (int) Files.getAttribute(path, MODE);
      if ((mode & OTHERS) != 0 && (mode & STICKY) == 0) {
        Files.setAttribute(path, MODE, mode & ~OTHERS);
      }
    } catch (IOException | UnsupportedOperationException refused) {
      LOG.debug("cannot set the permissions of {}: {}", path, refused.toString());
    }
  }

  private static boolean admitsOthers(Path path) {
    try {
      return ((int) Files.getAttribute(path, MODE) & OTHERS) != 0;
    } catch (IOException | UnsupportedOperationException unknown) {
      return false;
    }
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
