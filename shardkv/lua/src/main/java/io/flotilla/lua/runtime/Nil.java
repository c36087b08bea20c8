package io.flotilla.lua.runtime;

/** The values that stand for nothing. */
public enum Nil {
  /** Lua's {@code nil}. */
  NIL,
  /** The userdata {@code cjson.null}, which counts as true and which a table can hold. */
  JSON_NULL
}
