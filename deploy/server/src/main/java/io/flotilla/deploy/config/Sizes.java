package io.flotilla.deploy.config;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sizes as people write them: {@code 4KiB}, {@code 16Mi}, {@code 1.5 GB}. A bare {@code 16M} is
 * refused, because Kubernetes reads it as a power of 1,000 and Java as a power of 1,024.
 */
public final class Sizes {
  /** The accepted format, for error messages. */
  public static final String FORM =
      "write a number with B, with KiB, MiB, GiB or TiB (powers of 1,024), or with kB, MB, GB or TB"
          + " (powers of 1,000)";

  /** A decimal number without a sign. */
  public static final String NUMBER = "(?:[0-9]{1,20}(?:\\.[0-9]{1,20})?|\\.[0-9]{1,20})";

  private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");
  private static final String PREFIXES = "kmgt";
  private static final Pattern SIZE =
      Pattern.compile("(" + NUMBER + ")\\h*(?:b|bytes?|([" + PREFIXES + "])(b|ib?))");

  private Sizes() {}

  /** The size for a reader, such as {@code 1.5 GiB}. */
  public static String text(long bytes) {
    int unit = Math.min(UNITS.size(), (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10);
    return unit == 0
        ? bytes + " B"
        : String.format(Locale.ROOT, "%.1f %s", bytes / Math.pow(1024, unit), UNITS.get(unit - 1));
  }

  /** The bytes, rounded down; empty if {@code text} is invalid. */
  public static OptionalLong parse(String text) {
    Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      return OptionalLong.empty();
    }
    BigDecimal bytes = new BigDecimal(size.group(1));
    if (size.group(2) != null) {
      BigDecimal step = BigDecimal.valueOf(size.group(3).equals("b") ? 1_000 : 1_024);
      bytes = bytes.multiply(step.pow(PREFIXES.indexOf(size.group(2)) + 1));
    } else if (bytes.scale() > 0) {
      return OptionalLong.empty(); // In "4.096B" the point separates thousands.
    }
    BigInteger whole = bytes.toBigInteger();
    return whole.bitLength() < Long.SIZE
        ? OptionalLong.of(whole.longValue())
        : OptionalLong.empty();
  }
}
