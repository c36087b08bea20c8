package io.flotilla.lua.library;

import io.flotilla.lua.runtime.Arguments;
import io.flotilla.lua.runtime.LuaTable;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.IntBinaryOperator;

/** The library {@code bit}, which works on signed integers of 32 bits. */
final class BitLibrary {
  /** Adding this number rounds to an integer, and leaves that in the low bits of the sum. */
  private static final double ROUNDER = 0x1.8p52;

  private BitLibrary() {}

  static LuaTable create() {
    LuaTable bit = LuaTable.library();
    bit.define("tobit", args -> (double) bits(args, 1));
    bit.define("bnot", args -> (double) ~bits(args, 1));
    bit.define("bswap", args -> (double) Integer.reverseBytes(bits(args, 1)));
    bit.define("band", args -> fold(args, args.count(), (x, y) -> x & y));
    bit.define("bor", args -> fold(args, args.count(), (x, y) -> x | y));
    bit.define("bxor", args -> fold(args, args.count(), (x, y) -> x ^ y));
    bit.define("lshift", args -> fold(args, 2, (x, y) -> x << y));
    bit.define("rshift", args -> fold(args, 2, (x, y) -> x >>> y));
    bit.define("arshift", args -> fold(args, 2, (x, y) -> x >> y));
    bit.define("rol", args -> fold(args, 2, Integer::rotateLeft));
    bit.define("ror", args -> fold(args, 2, Integer::rotateRight));
    bit.define("tohex", BitLibrary::toHex);
    return bit;
  }

  private static int bits(Arguments args, int position) {
    return (int) Double.doubleToLongBits(args.number(position) + ROUNDER);
  }

  private static double fold(Arguments args, int count, IntBinaryOperator operator) {
    int result = bits(args, 1);
    for (int i = count; i > 1; i--) {
      result = operator.applyAsInt(result, bits(args, i));
    }
    return result;
  }

  private static Object toHex(Arguments args) {
    String digits = HexFormat.of().toHexDigits(bits(args, 1));
    long width = args.count() < 2 ? digits.length() : bits(args, 2);
    int start = (int) Math.max(0, digits.length() - Math.abs(width));
    String text = Buffer.substring(args.meter(), digits, start, digits.length());
    return width < 0 ? text.toUpperCase(Locale.ROOT) : text;
  }
}
