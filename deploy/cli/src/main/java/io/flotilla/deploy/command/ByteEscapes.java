package io.flotilla.deploy.command;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.KeyText;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Writes any bytes as one line of text, and reads them back. {@code \\} is a backslash, and {@code
 * \xHH} is one byte.
 */
public final class ByteEscapes {

  private ByteEscapes() {}

  /** The text for {@code bytes}, without control characters. */
  public static String escaped(ByteString bytes) {
    return KeyText.escaped(bytes, Character::isISOControl);
  }

  /** The bytes that {@code text} stands for; empty if a backslash begins no escape. */
  public static Optional<ByteString> unescaped(ByteString text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.size());
    String rest = text.toString(StandardCharsets.ISO_8859_1);
    int at = 0;
    while (at < rest.length()) {
      if (rest.charAt(at) != '\\') {
        bytes.write(rest.charAt(at++));
      } else if (rest.startsWith("\\\\", at)) {
        bytes.write('\\');
        at += 2;
      } else if (isByte(rest, at)) {
        bytes.write(HexFormat.fromHexDigits(rest, at + 2, at + 4));
        at += 4;
      } else {
        return Optional.empty();
      }
    }
    return Optional.of(ByteString.copyFrom(bytes.toByteArray()));
  }

  /** Whether a terminal shows {@code bytes} as text, and takes none of them for a command. */
  public static boolean isHarmless(ByteString bytes) {
    return bytes.isValidUtf8()
        && bytes
            .toStringUtf8()
            .replace("\r\n", "\n")
            .chars()
            .noneMatch(each -> Character.isISOControl(each) && each != '\n' && each != '\t');
  }

  private static boolean isByte(String text, int at) {
    return text.startsWith("\\x", at)
        && at + 4 <= text.length()
        && HexFormat.isHexDigit(text.charAt(at + 2))
        && HexFormat.isHexDigit(text.charAt(at + 3));
  }
}
