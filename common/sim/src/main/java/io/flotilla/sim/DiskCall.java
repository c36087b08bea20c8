package io.flotilla.sim;

import java.util.Locale;

/** The calls of the disk seam, as a {@link DiskOutage} selects them. */
public enum DiskCall {
  OPEN,
  READ,
  MAP,
  /** A read of a buffer that was mapped. It throws an unchecked exception, whatever the cause. */
  MAPPED_READ,
  /** Asking whether a name exists, or whether its file has another. */
  EXISTS,
  LIST,
  SIZE,
  /** Creating a file, a directory or a link. */
  CREATE,
  WRITE,
  /** Preallocating or truncating. */
  RESIZE,
  SYNC,
  DIR_SYNC,
  RENAME,
  DELETE,
  FREE_SPACE,
  LOCK;

  /** The name in traces and reports. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
