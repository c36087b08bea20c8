package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.CommandError;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The floats of Redis on x86-64, which have 64 significant bits. They are held as exact decimals,
 * so that every JDK computes and prints the same digits. An empty value is an infinity. Pure.
 */
public final class LongDouble {
  private static final int SIGNIFICANT_BITS = 64;
  private static final int TEXT_BYTES_MAX = 5 * 1_024 - 1;
  private static final int PRINTED_PLACES = 17;

  /** All finite numbers are below 2 to this power. */
  private static final int EXPONENT_MAX = 16_384;

  /** The least number is 2 to this power. */
  private static final int EXPONENT_MIN = -16_445;

  /** A number with a decimal exponent beyond this is out of range in either direction. */
  private static final int DIGITS_MAX = 5_000;

  private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(inity)?");
  private static final Pattern DECIMAL = Pattern.compile("(?i)[+-]?[0-9.]++(e[+-]?[0-9]++)?");
  private static final Pattern HEX =
      Pattern.compile("(?i)([+-]?)0x([0-9a-f]*+)\\.?([0-9a-f]*+)(?:p([+-]?[0-9]{1,5}))?");

  /** Other numbers can have thousands of digits, and take milliseconds. */
  private static final Pattern USUAL = Pattern.compile("(?i)[^ep]{0,200}+([ep][+-]?[0-9]{1,2})?");

  private static final long USUAL_WORK = 5_000;
  private static final long UNUSUAL_WORK = 2_000_000;

  private LongDouble() {}

  /** What a sum with this number costs, for {@code Rows.charge}. */
  public static long workFor(ByteString word) {
    return USUAL.matcher(textOf(word)).matches() ? USUAL_WORK : UNUSUAL_WORK;
  }

  private static String textOf(ByteString word) {
    return word.size() > TEXT_BYTES_MAX ? "" : word.toString(StandardCharsets.ISO_8859_1);
  }

  /** Reads what C's {@code strtold} reads, except for NaN. */
  public static Optional<BigDecimal> parse(ByteString word) {
    return parse(word, "value is not a valid float");
  }

  /** The same, with another error for a word that is no number. */
  public static Optional<BigDecimal> parse(ByteString word, String error) {
    String text = textOf(word);
    if (INFINITY.matcher(text).matches()) {
      return Optional.empty();
    }
    Optional<BigDecimal> number =
        exact(text).flatMap(exact -> round(exact).filter(near -> near.signum() == exact.signum()));
    if (number.isEmpty()) {
      throw new CommandError(error);
    }
    return number;
  }

  /** The text of a sum, which must be finite. */
  public static ByteString sum(Optional<BigDecimal> old, Optional<BigDecimal> delta) {
    return format(
        old.flatMap(left -> delta.flatMap(right -> round(left.add(right))))
            .orElseThrow(() -> new CommandError("increment would produce NaN or Infinity")));
  }

  private static Optional<BigDecimal> exact(String text) {
    try {
      Matcher hex = HEX.matcher(text);
      if (hex.matches()) {
        int exponent = hex.group(4) == null ? 0 : Integer.parseInt(hex.group(4));
        BigInteger digits = new BigInteger(hex.group(1) + hex.group(2) + hex.group(3), 16);
        return Optional.of(scaled(new BigDecimal(digits), exponent - 4 * hex.group(3).length()));
      }
      return DECIMAL.matcher(text).matches() ? Optional.of(new BigDecimal(text)) : Optional.empty();
    } catch (NumberFormatException malformed) {
      return Optional.empty();
    }
  }

  /** The nearest float. Of two that are equally near, it is the even one. */
  static Optional<BigDecimal> round(BigDecimal exact) {
    long digits = (long) exact.precision() - exact.scale();
    if (exact.signum() == 0 || digits < -DIGITS_MAX) {
      return Optional.of(BigDecimal.ZERO);
    }
    if (digits > DIGITS_MAX) {
      return Optional.empty();
    }
    // A digit is worth less than four bits, so this shift leaves an integer part to measure.
    int shift = (int) Math.max(0, 4 * (1 - digits));
    int bits = scaled(exact.abs(), shift).toBigInteger().bitLength() - shift;
    int unit = Math.max(bits - SIGNIFICANT_BITS, EXPONENT_MIN);
    BigDecimal units = scaled(exact, -unit).setScale(0, RoundingMode.HALF_EVEN);
    return units.toBigInteger().abs().bitLength() + unit > EXPONENT_MAX
        ? Optional.empty()
        : Optional.of(scaled(units, unit));
  }

  /** Multiplies by a power of two, exactly. */
  private static BigDecimal scaled(BigDecimal number, int exponent) {
    return number.multiply(
        exponent >= 0
            ? new BigDecimal(BigInteger.ONE.shiftLeft(exponent))
            : new BigDecimal(BigInteger.valueOf(5).pow(-exponent), -exponent));
  }

  private static ByteString format(BigDecimal number) {
    String text = number.setScale(PRINTED_PLACES, RoundingMode.HALF_EVEN).toPlainString();
    int end = text.length();
    while (text.charAt(end - 1) == '0') {
      end--;
    }
    return ByteString.copyFromUtf8(text.substring(0, text.charAt(end - 1) == '.' ? end - 1 : end));
  }
}
