package io.flotilla.bench.stats;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;

/** Prints a measured figure with three digits, however small it is, because more would be noise. */
public final class Digits {
  private static final MathContext DIGITS = new MathContext(3);

  private Digits() {}

  public static String of(double figure) {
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
}
