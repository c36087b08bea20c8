package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.text.Reasons;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.InputFile;
import io.flotilla.deploy.command.Shell;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Parses keys and values from the command line. */
public final class Arguments {
  private static final String STANDARD_INPUT = "-";

  /** The first unpaired low surrogate. Valid text has none. */
  private static final int STAND_INS = 0xdc00;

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

  /** The bytes of an argument, which is UTF-8 with any {@link #standIn}s. */
  public static ByteString bytes(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    text.codePoints()
        .forEach(point -> {
          if (point >= STAND_INS && point <= STAND_INS + 0xff) {
            bytes.write(point);
          } else {
            bytes.writeBytes(Character.toString(point).getBytes(StandardCharsets.UTF_8));
          }
        });
    return ByteString.copyFrom(bytes.toByteArray());
  }

  /** The character that carries a byte of the shell's \xHH through the parser of arguments. */
  public static char standIn(int unsigned) {
    return (char) (unsigned < 0x80 ? unsigned : STAND_INS + unsigned);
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
