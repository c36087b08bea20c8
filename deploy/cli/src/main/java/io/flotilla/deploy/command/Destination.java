package io.flotilla.deploy.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;

/** Where standard output goes. */
public enum Destination {
  /** A terminal, which takes some bytes for commands. */
  SCREEN,

  /** A file that every user may read. */
  PUBLIC_FILE,

  /** A pipe or a socket, which loses what its reader has not taken. */
  PIPE,
  /** Any other file. */
  OTHER;

  private static final Path OUT = Path.of("/dev/stdout");
  private static final int TYPE_MASK = 0xf000;
  private static final int TYPE_PIPE = 0x1000;
  private static final int TYPE_SOCKET = 0xc000;

  /**
   * Leaves a public file readable only by its owner. Returns false if every user can still read it,
   * as when it belongs to another.
   */
  public boolean closeToOthers() {
    if (this != PUBLIC_FILE) {
      return true;
    }
    try {
      Files.setPosixFilePermissions(OUT, PosixFilePermissions.fromString("rw-------"));
    } catch (IOException refused) {
      return false;
    }
    // Some file systems accept the change, and ignore it.
    return real() != PUBLIC_FILE;
  }

  /** That of this process. The start script sets a property if it is a terminal. */
  static Destination real() {
    if (Boolean.getBoolean("flotilla.screen")) {
      return SCREEN;
    }
    try {
      int type = (int) Files.getAttribute(OUT, "unix:mode") & TYPE_MASK;
      if (type == TYPE_PIPE || type == TYPE_SOCKET) {
        return PIPE;
      }
      PosixFileAttributes file = Files.readAttributes(OUT, PosixFileAttributes.class);
      return file.isRegularFile() && file.permissions().contains(PosixFilePermission.OTHERS_READ)
          ? PUBLIC_FILE
          : OTHER;
    } catch (IOException | UnsupportedOperationException unknown) {
      return OTHER;
    }
  }
}
