package io.flotilla.lua.runtime;

import static io.flotilla.lua.runtime.Nil.NIL;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts between numbers and text as C's {@code strtod} and {@code printf} do. */
public final class Numbers {
  private static final int DIGITS = 14;
  private static final double SHORT_INTEGER_END = 1e14;
  private static final int LONG_DIGITS_MAX = 18;
  private static final int CONVERSION_STEPS = 80;

  /** Every quantifier is possessive, so a match takes linear time. */
  private static final Pattern NUMERAL =
      Pattern.compile(
          "\\s*+(?<sign>[+-]?+)(?:"
              + "(?<hex>0x(?=\\.?+[0-9a-f])[0-9a-f]*+\\.?+[0-9a-f]*+)(?<power>p[+-]?+\\d++)?+"
              + "|(?<decimal>(?=\\.?+\\d)\\d*+\\.?+\\d*+(?:e[+-]?+\\d++)?+)"
              + "|(?<infinity>inf(?:inity)?+)|nan)\\s*+",
          Pattern.CASE_INSENSITIVE);

  private Numbers() {}

  /** Casts as C does on x86, where a number that does not fit becomes the lowest one. */
  public static long toLong(double number) {
    return number < 0x1p63 ? (long) number : Long.MIN_VALUE;
  }

  /** Returns the number that the text spells, or nil. */
  public static Object parse(String text) {
    if (isFewDigits(text)) {
      return (double) Long.parseLong(text);
    }
    Matcher numeral = NUMERAL.matcher(text);
    if (!numeral.matches()) {
      return NIL;
    } else if (numeral.start("decimal") >= 0 || numeral.start("power") >= 0) {
      return Double.parseDouble(text);
    } else if (numeral.start("hex") >= 0) {
      return Double.parseDouble(text.trim() + "p0");
    }
    return numeral.start("infinity") >= 0
        ? Double.parseDouble(numeral.group("sign") + "Infinity")
        : Double.NaN;
  }

  static long stepsToParse(String text) {
    return isFewDigits(text) ? 2 + text.length() / 2 : CONVERSION_STEPS + 4L * text.length();
  }

  private static boolean isFewDigits(String text) {
    boolean isDigits = !text.isEmpty() && text.length() <= LONG_DIGITS_MAX;
    for (int i = 0; isDigits && i < text.length(); i++) {
      isDigits = Ascii.isDigit(text.charAt(i));
    }
    return isDigits;
  }

  /** Returns the cost of {@link #text}, which works on the exact decimal expansion. */
  public static long stepsToPrint(double number) {
    return isShortInteger(number) ? 2 : CONVERSION_STEPS + Math.abs(Math.getExponent(number));
  }

  /** Prints a number as Lua does, with {@code %.14g}. */
  public static String text(double number) {
    return text(number, DIGITS);
  }

  /** Prints a number with {@code %g} and the given number of significant digits. */
  public static String text(double number, int digits) {
    String magnitude =
        digits >= DIGITS && isShortInteger(number)
            ? Long.toString((long) Math.abs(number))
            : magnitude(number, 'g', digits, false);
    return hasMinus(number) ? "-" + magnitude : magnitude;
  }

  /**
   * Tells whether a number is printed with a minus. Java leaves the sign of NaN open, so it is
   * always that of 0/0 on x86.
   */
  public static boolean hasMinus(double number) {
    return Double.isNaN(number) || Double.doubleToLongBits(number) < 0;
  }

  /** Prints a number without its sign, in the style {@code e}, {@code f} or {@code g} of printf. */
  public static String magnitude(double number, char style, int precision, boolean isAlternate) {
    if (!Double.isFinite(number)) {
      return Double.isNaN(number) ? "nan" : "inf";
    }
    BigDecimal exact = new BigDecimal(Math.abs(number));
    if (style == 'f') {
      return fixed(exact, precision, isAlternate);
    }
    int digits = style == 'e' ? precision + 1 : Math.max(precision, 1);
    BigDecimal rounded = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
    int exponent = rounded.precision() - rounded.scale() - 1;
    boolean isFixed = style == 'g' && exponent >= -4 && exponent < digits;
    if (style == 'g' && !isAlternate) {
      digits = rounded.stripTrailingZeros().precision();
    }
    if (isFixed) {
      return fixed(rounded, Math.max(0, digits - 1 - exponent), isAlternate);
    }
    String power =
        (exponent < 0 ? "e-" : "e+") + (Math.abs(exponent) < 10 ? "0" : "") + Math.abs(exponent);
    return fixed(rounded.scaleByPowerOfTen(-exponent), digits - 1, isAlternate) + power;
  }

  private static String fixed(BigDecimal number, int decimals, boolean needsPoint) {
    String text = number.setScale(decimals, RoundingMode.HALF_EVEN).toPlainString();
    return needsPoint && decimals == 0 ? text + "." : text;
  }

  private static boolean isShortInteger(double number) {
    return Math.abs(number) < SHORT_INTEGER_END && number == Math.rint(number);
  }
}
