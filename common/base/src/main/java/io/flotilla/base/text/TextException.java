package io.flotilla.base.text;

import java.io.IOException;

/** A line of a text file cannot be read. */
public final class TextException extends IOException {
  private static final long serialVersionUID = 1;

  private final long line;
  private final String reason;

  public TextException(long line, String reason) {
    super("line " + line + ": " + reason);
    this.line = line;
    this.reason = reason;
  }

  /** The number of the line; the first is 1. */
  public long line() {
    return line;
  }

  /** The cause, without the line number. */
  public String reason() {
    return reason;
  }
}
