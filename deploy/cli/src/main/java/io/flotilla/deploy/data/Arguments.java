package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.text.Reasons;
import io.flotilla.deploy.command.ByteText;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.InputFile;
import io.flotilla.deploy.command.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Parses keys and values from the command line. */
public final class Arguments {
  private static final String STANDARD_INPUT = "-";

  private Arguments() {}

  static ByteString key(String text) {
    return bytes(text);
  }

  /** Warns if a key or prefix looks as if it was meant as a pattern. */
  static void warnOfPattern(String text, Shell shell) {
    if (text.contains("*")) {
      shell.warn(
          "* is not a wildcard, and matches only itself; --prefix a/ selects all keys below a/");
    }
  }

  /** The bytes that were typed. */
  public static ByteString bytes(String text) {
    return ByteString.copyFrom(ByteText.bytes(text));
  }

  /** A value: its text, or all of standard input for {@code -}. */
  static ByteString value(String text, Shell shell) {
    return text.equals(STANDARD_INPUT) ? read(new InputFile(text), shell) : bytes(text);
  }

  /** A value that is given either as an argument or with --file. */
  static ByteString value(Optional<String> text, Optional<String> file, Shell shell) {
    if (text.isPresent() == file.isPresent()) {
      throw CommandFailure.usage("give either VALUE or --file FILE");
    }
    return text.isPresent()
        ? value(text.get(), shell)
        : read(new InputFile(file.orElseThrow()), shell);
  }

  private static ByteString read(InputFile file, Shell shell) {
    try (InputStream in = file.open(shell)) {
      byte[] bytes = in.readNBytes(KeyLimits.VALUE_BYTES_MAX + 1);
      if (bytes.length > KeyLimits.VALUE_BYTES_MAX) {
        throw CommandFailure.usage(
            "a value has at most %d bytes, and %s has more; nothing was changed",
            KeyLimits.VALUE_BYTES_MAX, file);
      }
      return ByteString.copyFrom(bytes);
    } catch (IOException unreadable) {
      throw CommandFailure.usage("cannot read %s: %s", file, Reasons.of(unreadable));
    }
  }
}
