package io.flotilla.base.text;

import java.util.Locale;

/** Keeps text that others have chosen from breaking a line or steering a terminal. Pure. */
public final class Printable {
  private Printable() {}

  /** Whether {@code text} can be printed as it is. */
  public static boolean is(String text) {
    return text.chars().noneMatch(Printable::steers);
  }

  /** {@code text} with each such character written as its code point. */
  public static String of(String text) {
    StringBuilder shown = new StringBuilder();
    text.chars()
        .forEach(each ->
            shown.append(
                steers(each) ? String.format(Locale.ROOT, "<U+%04X>", each) : (char) each));
    return shown.toString();
  }

  /** Whether this is a control character, a line separator, or reorders what follows it. */
  public static boolean steers(int point) {
    return Character.isISOControl(point)
        || (point >= 0x2028 && point <= 0x202e)
        || (point >= 0x2066 && point <= 0x2069);
  }
}
