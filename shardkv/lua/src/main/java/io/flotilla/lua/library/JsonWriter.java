package io.flotilla.lua.library;

import static io.flotilla.lua.runtime.Nil.NIL;

import io.flotilla.lua.runtime.Arguments;
import io.flotilla.lua.runtime.Ascii;
import io.flotilla.lua.runtime.LuaFunction;
import io.flotilla.lua.runtime.LuaTable;
import io.flotilla.lua.runtime.Nil;
import io.flotilla.lua.runtime.Run;
import io.flotilla.lua.runtime.Values;
import java.util.HexFormat;

/** One call of {@code cjson.encode}, with the settings that Redis starts with. */
final class JsonWriter {
  /** The bytes that have a short escape, in the order of {@link #ESCAPE_LETTERS}. */
  static final String ESCAPED = "\"\\/\b\f\n\r\t";

  static final String ESCAPE_LETTERS = "\"\\/bfnrt";

  /** The stack for one array or object. */
  static final int LEVELS = 6;

  /** A longer array must be at least half full. */
  private static final int SPARSE_LENGTH_MAX = 10;

  private final Run run;
  private final Buffer out;

  private JsonWriter(Run run) {
    this.run = run;
    this.out = new Buffer(run.meter());
  }

  static String encode(Arguments args) {
    args.check(args.count() == 1, 1, "expected 1 argument");
    JsonWriter writer = new JsonWriter(args.run());
    writer.value(args.get(1));
    return writer.out.finish();
  }

  private void value(Object value) {
    if (value instanceof String text) {
      string(text);
    } else if (value instanceof LuaTable table) {
      run.meter().descend(LEVELS);
      int length = arrayLength(table);
      if (length > 0) {
        array(table, length);
      } else {
        object(table);
      }
      run.meter().ascend(LEVELS);
    } else {
      out.add(value instanceof Nil ? "null" : text(value));
    }
  }

  private String text(Object value) {
    check(!(value instanceof LuaFunction), value, "type not supported");
    check(!(value instanceof Double x) || Double.isFinite(x), value, "must not be NaN or Inf");
    return Values.toText(run.meter(), value);
  }

  /** Returns the highest key if all keys are positive integers, and otherwise 0. */
  private int arrayLength(LuaTable table) {
    double highest = 0;
    int count = 0;
    for (Object key = table.nextKey(NIL); key != NIL; key = table.nextKey(key)) {
      if (!(key instanceof Double index) || index < 1 || index != Math.floor(index)) {
        return 0;
      }
      highest = Math.max(highest, index);
      count++;
    }
    check(highest <= Math.max(SPARSE_LENGTH_MAX, 2 * count), table, "excessively sparse array");
    return (int) highest;
  }

  private void array(LuaTable table, int length) {
    for (int i = 1; i <= length; i++) {
      out.add(i == 1 ? '[' : ',');
      value(table.get(i));
    }
    out.add(']');
  }

  private void object(LuaTable table) {
    out.add('{');
    String separator = "";
    for (Object key = table.nextKey(NIL); key != NIL; key = table.nextKey(key)) {
      check(Values.isText(key), key, "table key must be a number or string");
      out.add(separator);
      string(text(key));
      out.add(':');
      value(table.get(key));
      separator = ",";
    }
    out.add('}');
  }

  private void string(String text) {
    out.add('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      int escape = ESCAPED.indexOf(c);
      if (escape >= 0) {
        out.add('\\');
        out.add(ESCAPE_LETTERS.charAt(escape));
      } else if (Ascii.isControl(c)) {
        out.add("\\u");
        out.add(HexFormat.of().toHexDigits(c));
      } else {
        out.add(c);
      }
    }
    out.add('"');
  }

  private void check(boolean isValid, Object value, String problem) {
    if (!isValid) {
      throw run.error("Cannot serialise " + Values.type(value) + ": " + problem);
    }
  }
}
