package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.deploy.shell.ByteText;
import io.flotilla.deploy.shell.CommandFailure;
import io.flotilla.deploy.shell.Shell;
import java.io.IOException;

/** Parses keys and values from the command line. */
final class Arguments {
  private static final String STANDARD_INPUT = "-";

  private Arguments() {}

  static ByteString key(String text) {
    return bytes(text);
  }

  /** The bytes that were typed. */
  static ByteString bytes(String text) {
    return ByteString.copyFrom(ByteText.bytes(text));
  }

  /** A value: its text, or all of standard input for {@code -}. */
  static ByteString value(String text, Shell shell) {
    if (!text.equals(STANDARD_INPUT)) {
      return bytes(text);
    }
    try {
      return ByteString.readFrom(shell.in());
    } catch (IOException unreadable) {
      throw CommandFailure.usage(
          "cannot read standard input: %s", CommandFailure.reasonOf(unreadable));
    }
  }
}
