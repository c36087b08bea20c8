package io.flotilla.deploy.server;

import com.google.common.base.Throwables;
import io.flotilla.base.runtime.DiskException;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Locale;

/** Decides whether a failed start is worth another try, or needs an operator. */
public final class StartFaults {
  /** Java reports no errno, only its text. These come from a wrong path or port in the settings. */
  private static final List<String> OF_SETTINGS =
      List.of(
          "address already in use",
          "file name too long",
          "is a directory",
          "levels of symbolic links",
          "not a directory",
          "not permitted",
          "permission denied",
          "read-only file system");

  private StartFaults() {}

  /** The node has failed during its start in a way in which it could also fail while it runs. */
  static final class Died extends IOException {
    private static final long serialVersionUID = 1;

    Died(String reason) {
      super(reason);
    }
  }

  /**
   * Whether the system has failed, as with an I/O error, a full disk, no free descriptor or an
   * address that the host does not have yet. Otherwise the node has refused what it was given.
   */
  public static boolean mayPass(IOException failure) {
    Throwable root = Throwables.getRootCause(failure);
    if (root instanceof Died
        || root instanceof DiskException.Full
        || root instanceof UnknownHostException
        || root instanceof UnresolvedAddressException) {
      return true;
    }
    // The subclasses of FileSystemException name a missing file, denied access and the like.
    boolean isRefusal =
        root.equals(failure)
            || root instanceof DiskException
            || (root instanceof FileSystemException
                && root.getClass() != FileSystemException.class);
    String words = String.valueOf(root.getMessage()).toLowerCase(Locale.ROOT);
    return root instanceof IOException
        && !isRefusal
        && OF_SETTINGS.stream().noneMatch(words::contains);
  }
}
