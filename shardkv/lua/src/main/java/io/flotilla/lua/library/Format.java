package io.flotilla.lua.library;

import io.flotilla.lua.runtime.Arguments;
import io.flotilla.lua.runtime.Ascii;
import io.flotilla.lua.runtime.Numbers;
import java.util.Locale;

/** One call of {@code string.format}. */
final class Format {
  private static final String FLAGS = "-+ #0";
  private static final int DIRECTIVE_STEPS = 24;
  private static final int FLOAT_STEPS = 40;

  private final Arguments args;
  private final String template;
  private final Buffer out;
  private int position;

  // These describe the current directive. The precision is -1 if it has none.
  private String flags = "";
  private int width;
  private int precision;

  private Format(Arguments args) {
    this.args = args;
    this.template = args.string(1);
    this.out = new Buffer(args.meter());
  }

  static String format(Arguments args) {
    return new Format(args).fill();
  }

  private String fill() {
    int argument = 1;
    while (position < template.length()) {
      char c = template.charAt(position++);
      if (c != '%' || accept('%')) {
        out.add(c);
      } else {
        argument++;
        args.check(argument <= args.count(), argument, "no value");
        args.meter().step(DIRECTIVE_STEPS);
        readModifiers();
        convert(Ascii.at(template, position++), argument);
      }
    }
    return out.finish();
  }

  private void readModifiers() {
    flags = "";
    while (FLAGS.indexOf(Ascii.at(template, position)) >= 0) {
      flags += template.charAt(position++);
      if (flags.length() > FLAGS.length()) {
        throw args.run().error("invalid format (repeated flags)");
      }
    }
    width = readTwoDigits();
    precision = accept('.') ? readTwoDigits() : -1;
  }

  private int readTwoDigits() {
    int number = 0;
    for (int i = 0; Ascii.isDigit(Ascii.at(template, position)); i++) {
      if (i == 2) {
        throw args.run().error("invalid format (width or precision too long)");
      }
      number = 10 * number + template.charAt(position++) - '0';
    }
    return number;
  }

  private boolean accept(char expected) {
    boolean isThere = Ascii.at(template, position) == expected;
    position += isThere ? 1 : 0;
    return isThere;
  }

  private void convert(int style, int argument) {
    switch (style) {
      case 'd', 'i' -> {
        long number = Numbers.toLong(args.number(argument));
        integer(sign(number < 0), Long.toUnsignedString(number < 0 ? -number : number));
      }
      case 'u', 'o', 'x', 'X' -> unsigned((char) style, args.number(argument));
      case 'e', 'E', 'f', 'g', 'G' -> floating(style, args.number(argument));
      case 'c' -> pad("", String.valueOf((char) (args.integer(argument) & 0xFF)), false);
      case 's' -> {
        String text = args.string(argument);
        pad(
            "",
            precision < 0 || precision > text.length() ? text : text.substring(0, precision),
            false);
      }
      case 'q' -> quote(args.string(argument));
      default -> {
        String option = style > 0 ? "%" + (char) style : "%";
        throw args.run().error("invalid option '" + option + "' to 'format'");
      }
    }
  }

  private void unsigned(char style, double number) {
    long bits =
        number >= 0x1p63
            ? Numbers.toLong(number - 0x1p63) ^ Long.MIN_VALUE
            : Numbers.toLong(number);
    boolean isMarked = flags.contains("#") && bits != 0;
    switch (style) {
      case 'u' -> integer("", Long.toUnsignedString(bits));
      case 'o' -> integer("", (isMarked ? "0" : "") + Long.toOctalString(bits));
      default -> integer(isMarked ? "0" + style : "", inCaseOf(style, Long.toHexString(bits)));
    }
  }

  private void integer(String prefix, String digits) {
    String shown = precision == 0 && digits.equals("0") ? "" : digits;
    pad(prefix, "0".repeat(Math.max(0, precision - shown.length())) + shown, precision < 0);
  }

  private void floating(int style, double number) {
    int digits = precision < 0 ? 6 : precision;
    args.meter().step(FLOAT_STEPS + 4L * digits + 2 * Numbers.stepsToPrint(number));
    String text =
        Numbers.magnitude(number, (char) Ascii.toLower(style), digits, flags.contains("#"));
    pad(sign(Numbers.hasMinus(number)), inCaseOf(style, text), Double.isFinite(number));
  }

  private static String inCaseOf(int style, String text) {
    return Ascii.isUpper(style) ? text.toUpperCase(Locale.ROOT) : text;
  }

  private String sign(boolean isNegative) {
    if (isNegative || flags.contains("+")) {
      return isNegative ? "-" : "+";
    }
    return flags.contains(" ") ? " " : "";
  }

  private void pad(String prefix, String body, boolean allowsZeros) {
    int missing = Math.max(0, width - prefix.length() - body.length());
    if (flags.contains("-")) {
      out.add(prefix + body + " ".repeat(missing));
    } else if (allowsZeros && flags.contains("0")) {
      out.add(prefix + "0".repeat(missing) + body);
    } else {
      out.add(" ".repeat(missing) + prefix + body);
    }
  }

  private void quote(String text) {
    out.add('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '"', '\\', '\n' -> out.add("\\" + c);
        case '\r' -> out.add("\\r");
        case '\0' -> out.add("\\000");
        default -> out.add(c);
      }
    }
    out.add('"');
  }
}
