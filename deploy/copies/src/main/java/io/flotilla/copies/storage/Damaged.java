package io.flotilla.copies.storage;

import java.io.IOException;

/** A file is not what was written. */
public final class Damaged extends IOException {
  private static final long serialVersionUID = 1;

  /** The file at {@code path} is damaged, as {@code sign} shows. */
  public Damaged(String path, String sign) {
    this(path + ": is damaged (" + sign + ")");
  }

  private Damaged(String message) {
    super(message);
  }

  /** The file at {@code path} was written, and is gone. */
  public static Damaged missing(String path) {
    return new Damaged(path + ": is missing");
  }
}
