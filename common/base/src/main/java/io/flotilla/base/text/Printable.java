package io.flotilla.base.text;

import java.util.Locale;
import java.util.regex.Pattern;

/** Keeps text that others have chosen from breaking a line or steering a terminal. Pure. */
public final class Printable {
  /** Control characters, line separators, and the characters that reorder what follows them. */
  private static final Pattern CONTROL =
      Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\u202a-\\u202e\\u2066-\\u2069]");

  private Printable() {}

  /** Whether {@code text} can be printed as it is. */
  public static boolean is(String text) {
    return !CONTROL.matcher(text).find();
  }

  /** {@code text} with each such character written as its code point. */
  public static String of(String text) {
    return CONTROL
        .matcher(text)
        .replaceAll(each -> String.format(Locale.ROOT, "<U+%04X>", each.group().codePointAt(0)));
  }
}
