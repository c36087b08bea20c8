package io.flotilla.copies.line;

import io.flotilla.base.text.TextException;

/** A line that is no valid record, and why. */
public final class BadRecord extends Exception {
  private static final long serialVersionUID = 1;

  public BadRecord(String why) {
    super(why);
  }

  /** The same failure with the number of its line. */
  public TextException at(long line) {
    return new TextException(line, String.valueOf(getMessage()));
  }
}
