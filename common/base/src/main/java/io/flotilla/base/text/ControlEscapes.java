package io.flotilla.base.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Locale;

/**
 * Escapes in a JSON text every character that can steer a terminal. JSON itself asks only for those
 * below U+0020. The others occur only inside strings, so a parser reads the same values. Pure.
 */
public final class ControlEscapes {
  private static final int DELETE = 0x7f;

  private ControlEscapes() {}

  /** {@code json} with the escapes. */
  public static String of(String json) {
    StringBuilder escaped = new StringBuilder(json.length());
    for (int at = 0; at < json.length(); at++) {
      char next = json.charAt(at);
      if (next >= DELETE && Printable.steers(next)) {
        escaped.append(String.format(Locale.ROOT, "\\u%04X", (int) next));
      } else {
        escaped.append(next);
      }
    }
    return escaped.toString();
  }

  /** The same for UTF-8. Plain ASCII, which most exported records are, is not decoded. */
  public static byte[] of(byte[] json) {
    for (byte each : json) {
      if (each < 0 || each == DELETE) {
        return of(new String(json, UTF_8)).getBytes(UTF_8);
      }
    }
    return json;
  }
}
