package io.flotilla.bench.measure;

import com.google.common.base.Throwables;
import com.google.errorprone.annotations.FormatMethod;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;

/** Formats figures and messages. */
final class Text {
  private static final MathContext DIGITS = new MathContext(3);

  private Text() {}

  /**
   * A {@code Double} is a measured figure. It gets three digits, however small it is, because more
   * would be noise.
   */
  static String of(Object value) {
    if (value instanceof Double figure) {
      if (!Double.isFinite(figure)) {
        return "n/a";
      }
      if (figure == 0) {
        return "0";
      }
      BigDecimal rounded = BigDecimal.valueOf(figure).round(DIGITS);
      int decimals = DIGITS.getPrecision() - (rounded.precision() - rounded.scale());
      String pattern = "%,." + Math.max(0, decimals) + "f";
      return String.format(Locale.ROOT, pattern, rounded);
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
