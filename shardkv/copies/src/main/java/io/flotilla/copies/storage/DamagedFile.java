package io.flotilla.copies.storage;

import java.io.IOException;

/** A file is not what was written. */
public final class DamagedFile extends IOException {
  private static final long serialVersionUID = 1;

  /** The file at {@code path} is damaged, as {@code sign} shows. */
  public DamagedFile(String path, String sign) {
    this(path + ": is damaged (" + sign + ")");
  }

  private DamagedFile(String message) {
    super(message);
  }

  /** The file at {@code path} was written, and is gone. */
  public static DamagedFile missing(String path) {
    return new DamagedFile(path + ": is missing");
  }
}
