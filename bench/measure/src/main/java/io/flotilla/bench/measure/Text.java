package io.flotilla.bench.measure;

import com.google.common.base.Throwables;
import com.google.errorprone.annotations.FormatMethod;
import io.flotilla.bench.stats.Digits;
import java.io.IOException;
import java.util.Locale;

/** Formats figures and messages. */
final class Text {
  private Text() {}

  /** A {@code Double} is a measured figure, and any other number is a count. */
  static String of(Object value) {
    if (value instanceof Double figure) {
      return Digits.of(figure);
    }
    return value instanceof Number count ? line("%,d", count.longValue()) : value.toString();
  }

  @FormatMethod
  static String line(String format, Object... arguments) {
    return String.format(Locale.ROOT, format, arguments);
  }

  /** Reports progress or a problem. Standard output has only the results. */
  @FormatMethod
  static void say(String format, Object... arguments) {
    System.err.println(line(format, arguments));
  }

  static String reason(Throwable failure) {
    Throwable cause = Throwables.getRootCause(failure);
    return cause.getClass() == IOException.class ? "" + cause.getMessage() : cause.toString();
  }
}
