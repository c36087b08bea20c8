package io.flotilla.lua.runtime;

/** A syntax error, or an error of a run. It is the only exception that a script can catch. */
public final class LuaError extends RuntimeException {
  private final transient Object value;
  private final int line;

  public LuaError(Object value, int line) {
    super(null, null, false, false);
    this.value = value;
    this.line = line;
  }

  public Object value() {
    return value;
  }

  public int line() {
    return line;
  }

  @Override
  public String getMessage() {
    return Values.describe(value);
  }
}
