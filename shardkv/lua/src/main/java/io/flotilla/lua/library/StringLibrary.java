package io.flotilla.lua.library;

import static io.flotilla.lua.runtime.Nil.NIL;

import io.flotilla.lua.runtime.Arguments;
import io.flotilla.lua.runtime.Ascii;
import io.flotilla.lua.runtime.LuaTable;
import io.flotilla.lua.runtime.Meter;
import io.flotilla.lua.runtime.Numbers;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/** The library {@code string}. */
final class StringLibrary {
  private StringLibrary() {}

  static LuaTable create() {
    LuaTable string = LuaTable.library();
    string.define("len", args -> (double) args.string(1).length());
    string.define("sub", StringLibrary::sub);
    string.define("byte", StringLibrary::bytes);
    string.define("char", StringLibrary::chars);
    string.define("rep", StringLibrary::repeat);
    string.define("lower", args -> map(args, Ascii::toLower));
    string.define("upper", args -> map(args, Ascii::toUpper));
    string.define("reverse", args -> new StringBuilder(map(args, c -> c)).reverse().toString());
    string.define("format", Format::format);
    string.define("find", Searches::find);
    string.define("match", Searches::match);
    string.define("gmatch", Searches::matchAll);
    string.define("gfind", Searches::matchAll);
    string.define("gsub", Searches::replace);
    Globals.leaveOut(string, "dump");
    return string;
  }

  /**
   * Reads a position in a string, which counts from 1 or back from -1. The result is never
   * negative.
   */
  static long position(Arguments args, int argument, String text, long fallback) {
    long position = args.get(argument) == NIL ? fallback : Numbers.toLong(args.number(argument));
    return Math.max(0, position < 0 ? position + text.length() + 1 : position);
  }

  private static Object sub(Arguments args) {
    String text = args.string(1);
    long first = position(args, 2, text, args.integer(2));
    return slice(args.meter(), text, first, position(args, 3, text, -1));
  }

  private static String slice(Meter meter, String text, long first, long last) {
    long start = Math.max(first, 1) - 1;
    long end = Math.min(last, text.length());
    return start < end ? Buffer.substring(meter, text, (int) start, (int) end) : "";
  }

  private static Object bytes(Arguments args) {
    String text = args.string(1);
    long first = position(args, 2, text, 1);
    long start = Math.max(first, 1) - 1;
    long count = Math.max(0, Math.min(position(args, 3, text, first), text.length()) - start);
    if (count + args.count() > BaseLibrary.RESULTS_MAX) {
      throw args.run().error("stack overflow (string slice too long)");
    }
    args.meter().step(count);
    Object[] codes = new Object[(int) count];
    Arrays.setAll(codes, i -> (double) text.charAt((int) start + i));
    return count == 1 ? codes[0] : codes;
  }

  private static Object chars(Arguments args) {
    Buffer text = new Buffer(args.meter());
    for (int i = 1; i <= args.count(); i++) {
      int code = args.integer(i);
      args.check(code >= 0 && code <= 255, i, "invalid value");
      text.add((char) code);
    }
    return text.finish();
  }

  private static Object repeat(Arguments args) {
    String text = args.string(1);
    int count = Math.max(0, args.integer(2));
    args.meter().allocateString((long) text.length() * count);
    return text.repeat(count);
  }

  private static String map(Arguments args, IntUnaryOperator change) {
    String text = args.string(1);
    Buffer changed = new Buffer(args.meter());
    for (int i = 0; i < text.length(); i++) {
      changed.add((char) change.applyAsInt(text.charAt(i)));
    }
    return changed.finish();
  }
}
