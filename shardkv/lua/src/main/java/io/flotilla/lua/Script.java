package io.flotilla.lua;

import io.flotilla.lua.runtime.LeftOut;
import io.flotilla.lua.runtime.LimitExceeded;
import io.flotilla.lua.runtime.LuaError;
import io.flotilla.lua.runtime.Run;
import io.flotilla.lua.syntax.Parser;
import io.flotilla.lua.tree.Prototype;

/** A compiled script, which any number of threads may run at once. */
public final class Script {
  private static final int BYTES_MIN = 512;
  private static final int BYTES_PER_PART = 96;

  private final String name;
  private final Prototype main;
  private final long bytes;

  private Script(String name, Prototype main, long bytes) {
    this.name = name;
    this.main = main;
    this.bytes = bytes;
  }

  /**
   * Compiles a script, in time and memory that are linear in its length.
   *
   * @param name stands before the line number in error messages
   * @param source has one char for each byte
   * @throws LuaError if the source is not valid Lua
   * @throws LimitExceeded if it nests too deeply
   */
  public static Script compile(String name, String source) {
    Parser parser = new Parser(name, source);
    Prototype main = parser.script();
    return new Script(
        name, main, BYTES_MIN + source.length() + (long) BYTES_PER_PART * parser.partCount());
  }

  /** Returns an upper estimate of the memory that this script occupies. */
  public long bytes() {
    return bytes;
  }

  /**
   * Runs the script and returns its first result. An exception of a host's function passes through.
   *
   * @throws LuaError if the script raises an error and does not catch it
   * @throws LimitExceeded if the script needs more than the run allows
   * @throws LeftOut if the script uses a library that only Redis has
   */
  public Object run(Run run) {
    return run.execute(name, main.asScript());
  }
}
