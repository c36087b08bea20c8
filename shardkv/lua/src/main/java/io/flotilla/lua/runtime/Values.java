package io.flotilla.lua.runtime;

import static io.flotilla.lua.runtime.Nil.NIL;

import java.util.Arrays;
import java.util.HexFormat;

/** The types and conversions of values, without regard to metatables. */
public final class Values {
  /** The results of a function that returns nothing. */
  public static final Object[] NONE = {};

  private Values() {}

  public static boolean isTrue(Object value) {
    return value instanceof Boolean flag ? flag : value != NIL;
  }

  /** Tells whether a value is a string, or a number that can stand for one. */
  public static boolean isText(Object value) {
    return value instanceof String || value instanceof Double;
  }

  public static String type(Object value) {
    if (isText(value)) {
      return value instanceof String ? "string" : "number";
    } else if (value instanceof Nil) {
      return value == NIL ? "nil" : "userdata";
    } else if (value instanceof Boolean) {
      return "boolean";
    }
    return value instanceof LuaTable ? "table" : "function";
  }

  public static boolean areSame(Meter meter, Object left, Object right) {
    if (left instanceof Double x && right instanceof Double y) {
      return x.doubleValue() == y.doubleValue();
    }
    if (left instanceof String x && right instanceof String y && x.length() == y.length()) {
      meter.scan(x.length());
    }
    return left.equals(right);
  }

  /** Returns the number that a value is or spells, or nil. */
  public static Object toNumber(Meter meter, Object value) {
    if (value instanceof String text) {
      meter.step(Numbers.stepsToParse(text));
      return Numbers.parse(text);
    }
    return value instanceof Double ? value : NIL;
  }

  public static String toText(Meter meter, Object value) {
    if (value instanceof String text) {
      return text;
    }
    if (value instanceof Double number) {
      meter.step(Numbers.stepsToPrint(number));
    }
    String text = describe(value);
    meter.allocateString(text.length());
    return text;
  }

  static String describe(Object value) {
    if (value instanceof Double number) {
      return Numbers.text(number);
    } else if (value instanceof Nil) {
      return value == NIL ? "nil" : "userdata: (nil)";
    } else if (value instanceof LuaTable || value instanceof LuaFunction) {
      return type(value) + ": 0x" + HexFormat.of().toHexDigits(hash(value));
    }
    return value.toString();
  }

  /** Returns a hash code that is the same in every JVM. */
  static int hash(Object value) {
    if (value instanceof LuaTable table) {
      return table.id();
    } else if (value instanceof LuaFunction function) {
      return function.id();
    }
    return value instanceof Nil ? 0 : value.hashCode();
  }

  public static Object first(Object results) {
    return results instanceof Object[] values ? at(values, 0) : results;
  }

  public static Object[] all(Object results) {
    return results instanceof Object[] values ? values : new Object[] {results};
  }

  public static Object at(Object[] values, int index) {
    return index < values.length ? values[index] : NIL;
  }

  public static Object[] skip(Object[] values, int count) {
    return count < values.length ? Arrays.copyOfRange(values, count, values.length) : NONE;
  }

  public static Object[] prepend(Object first, Object[] rest) {
    Object[] values = new Object[rest.length + 1];
    values[0] = first;
    System.arraycopy(rest, 0, values, 1, rest.length);
    return values;
  }
}
