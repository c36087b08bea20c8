package io.flotilla.lua.runtime;

/** Says where a value came from, for messages such as "attempt to call local 'f'". */
public interface ValueOrigin {
  ValueOrigin UNKNOWN = new ValueOrigin() {};

  /** Returns "local", "upvalue", "global", "field" or "method", or nothing for a computed value. */
  default String kind() {
    return "";
  }

  default String name() {
    return "?";
  }

  /** An origin that is no expression. */
  record Named(String kind, String name) implements ValueOrigin {}
}
