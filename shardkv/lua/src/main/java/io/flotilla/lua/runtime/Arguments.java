package io.flotilla.lua.runtime;

import static io.flotilla.lua.runtime.Nil.NIL;

/**
 * The arguments of a Java function, counted from 1. One of the wrong type raises Lua's usual error.
 */
public final class Arguments {
  private final Run run;
  private final ValueOrigin callee;
  private final Object[] values;

  Arguments(Run run, ValueOrigin callee, Object[] values) {
    this.run = run;
    this.callee = callee;
    this.values = values;
  }

  public Run run() {
    return run;
  }

  public Meter meter() {
    return run.meter();
  }

  public int count() {
    return values.length;
  }

  /** Returns an argument, or nil if it is missing. */
  public Object get(int position) {
    return Values.at(values, position - 1);
  }

  public Object[] after(int position) {
    return Values.skip(values, position);
  }

  /** Returns an argument that may be nil, but not missing. */
  public Object any(int position) {
    check(position <= count(), position, "value expected");
    return get(position);
  }

  public String string(int position) {
    Object value = get(position);
    return Values.isText(value)
        ? Values.toText(meter(), value)
        : cast(value, String.class, position, "string");
  }

  public double number(int position) {
    return cast(Values.toNumber(meter(), get(position)), Double.class, position, "number");
  }

  public int integer(int position) {
    return (int) Numbers.toLong(number(position));
  }

  public int integer(int position, int fallback) {
    return get(position) == NIL ? fallback : integer(position);
  }

  public long wideInteger(int position, long fallback) {
    return get(position) == NIL ? fallback : Numbers.toLong(number(position));
  }

  public LuaTable table(int position) {
    return cast(get(position), LuaTable.class, position, "table");
  }

  public LuaFunction function(int position) {
    return cast(get(position), LuaFunction.class, position, "function");
  }

  public void check(boolean isValid, int position, String problem) {
    if (!isValid) {
      throw bad(position, problem);
    }
  }

  private <T> T cast(Object value, Class<T> type, int position, String expected) {
    if (type.isInstance(value)) {
      return type.cast(value);
    }
    String actual = position > count() ? "no value" : Values.type(get(position));
    throw bad(position, expected + " expected, got " + actual);
  }

  private LuaError bad(int position, String problem) {
    int written = callee.kind().equals("method") ? position - 1 : position;
    return run.error(
        written == 0 && position == 1
            ? "calling '" + callee.name() + "' on bad self (" + problem + ")"
            : "bad argument #" + written + " to '" + callee.name() + "' (" + problem + ")");
  }
}
