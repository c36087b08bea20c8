package io.flotilla.lua.runtime;

/** The classes of bytes in C's default locale. Those of {@link Character} include Latin-1. */
public final class Ascii {
  private Ascii() {}

  public static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  public static boolean isLower(int c) {
    return c >= 'a' && c <= 'z';
  }

  public static boolean isUpper(int c) {
    return c >= 'A' && c <= 'Z';
  }

  public static boolean isLetterOrDigit(int c) {
    return isLower(c) || isUpper(c) || isDigit(c);
  }

  public static boolean isSpace(int c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }

  public static boolean isControl(int c) {
    return c < ' ' || c == 127;
  }

  public static int toLower(int c) {
    return isUpper(c) ? c - 'A' + 'a' : c;
  }

  public static int toUpper(int c) {
    return isLower(c) ? c - 'a' + 'A' : c;
  }

  /** Returns the byte at an index, or -1 beyond the end. */
  public static int at(String text, int index) {
    return index < text.length() ? text.charAt(index) : -1;
  }
}
