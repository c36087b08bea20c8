package io.flotilla.lua;

import static io.flotilla.lua.runtime.Nil.NIL;

import io.flotilla.lua.library.Globals;
import io.flotilla.lua.runtime.Limits;
import io.flotilla.lua.runtime.LuaTable;
import io.flotilla.lua.runtime.Run;

/** The read-only global variables that all runs share. */
public final class Sandbox {
  private final LuaTable globals;
  private final LuaTable stringMetatable = LuaTable.library();

  private Sandbox(LuaTable globals) {
    this.globals = globals;
    globals.set("_G", globals);
    globals.freeze();
    stringMetatable.set("__index", globals.get("string"));
    stringMetatable.freeze();
  }

  /**
   * Returns the base functions and the libraries string, table, math, bit, cjson, cmsgpack and
   * struct.
   */
  public static Sandbox standard() {
    return new Sandbox(Globals.create());
  }

  /** Returns a sandbox that also has the given library, which becomes read-only. */
  public Sandbox with(String name, LuaTable library) {
    LuaTable extended = LuaTable.library();
    for (Object key = globals.nextKey(NIL); key != NIL; key = globals.nextKey(key)) {
      extended.set(key, globals.get(key));
    }
    extended.setMetatable(globals.metatable());
    extended.set(name, library);
    return new Sandbox(extended);
  }

  /** Starts a run. The host's functions get {@code host} back from {@link Run#host}. */
  public Run start(Limits limits, Object host) {
    return new Run(globals, stringMetatable, limits, host);
  }
}
