package io.flotilla.base.runtime;

import java.io.IOException;

/** Why a disk call failed. The kinds are handled differently, so each has a type. */
public abstract sealed class DiskException extends IOException {
  private static final long serialVersionUID = 1;

  private DiskException(String message, Throwable cause) {
    super(message, cause);
  }

  private DiskException(String message) {
    super(message);
  }

  /**
   * There is no space. A write may have stored a prefix of its bytes. Earlier writes are unharmed,
   * and the call can be repeated once space returns.
   */
  public static final class Full extends DiskException {
    private static final long serialVersionUID = 1;

    public Full(String message) {
      super(message);
    }
  }

  /**
   * The disk itself has reported an I/O error for a read, or has returned other bytes than were
   * synced. No other failure of a call is evidence against a file.
   */
  public static final class Unreadable extends DiskException {
    private static final long serialVersionUID = 1;

    public Unreadable(String message) {
      super(message);
    }
  }

  /**
   * Any other failure. What reached the disk is unknown, also of earlier unsynced writes: the node
   * must stop promising anything until it is restarted.
   */
  public static final class Broken extends DiskException {
    private static final long serialVersionUID = 1;

    public Broken(String message) {
      super(message);
    }

    public Broken(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
