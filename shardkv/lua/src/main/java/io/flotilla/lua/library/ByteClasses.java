package io.flotilla.lua.library;

import io.flotilla.lua.runtime.Ascii;
import io.flotilla.lua.runtime.Run;
import java.util.HexFormat;

/**
 * Reads the items of a pattern that match one byte, such as {@code x}, {@code %d} and {@code
 * [^a-z]}.
 */
record ByteClasses(Run run, String pattern) {
  /** Returns the index after the item that begins at {@code start}. */
  int endOf(int start) {
    char first = pattern.charAt(start);
    if (first == '%' && start + 1 == pattern.length()) {
      throw run.error("malformed pattern (ends with '%')");
    } else if (first != '[') {
      return start + (first == '%' ? 2 : 1);
    }
    int index = start + (Ascii.at(pattern, start + 1) == '^' ? 2 : 1);
    do {
      run.meter().step(1);
      if (index >= pattern.length()) {
        throw run.error("malformed pattern (missing ']')");
      }
      index += pattern.charAt(index) == '%' ? 2 : 1;
    } while (Ascii.at(pattern, index) != ']');
    return index + 1;
  }

  /** Tells whether an item matches a byte. None matches -1, which is the end of the subject. */
  boolean matches(int start, int end, int c) {
    run.meter().step(end - start);
    if (c < 0) {
      return false;
    }
    return switch (pattern.charAt(start)) {
      case '.' -> true;
      case '%' -> isInClass(pattern.charAt(start + 1), c);
      case '[' ->
          pattern.charAt(start + 1) == '^'
              ? !isInSet(start + 2, end - 1, c)
              : isInSet(start + 1, end - 1, c);
      default -> pattern.charAt(start) == c;
    };
  }

  private boolean isInSet(int start, int end, int c) {
    boolean isFound = false;
    int index = start;
    while (!isFound && index < end) {
      char first = pattern.charAt(index++);
      if (first == '%') {
        isFound = isInClass(pattern.charAt(index++), c);
      } else if (index + 1 < end && pattern.charAt(index) == '-') {
        isFound = first <= c && c <= pattern.charAt(index + 1);
        index += 2;
      } else {
        isFound = first == c;
      }
    }
    return isFound;
  }

  private static boolean isInClass(char letter, int c) {
    boolean isInverted = Ascii.isUpper(letter);
    return switch (Ascii.toLower(letter)) {
      case 'a' -> isInverted != (Ascii.isLower(c) || Ascii.isUpper(c));
      case 'c' -> isInverted != Ascii.isControl(c);
      case 'd' -> isInverted != Ascii.isDigit(c);
      case 'l' -> isInverted != Ascii.isLower(c);
      case 'p' -> isInverted != (c > ' ' && c <= '~' && !Ascii.isLetterOrDigit(c));
      case 's' -> isInverted != Ascii.isSpace(c);
      case 'u' -> isInverted != Ascii.isUpper(c);
      case 'w' -> isInverted != Ascii.isLetterOrDigit(c);
      case 'x' -> isInverted != HexFormat.isHexDigit(c);
      case 'z' -> isInverted != (c == 0);
      default -> letter == c;
    };
  }
}
