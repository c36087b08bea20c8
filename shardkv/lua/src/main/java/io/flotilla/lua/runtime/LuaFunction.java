package io.flotilla.lua.runtime;

/** A function of a script, of a library or of the host. */
public abstract class LuaFunction {
  private final int id;

  /** The id takes the place of an address, which would differ between runs. */
  protected LuaFunction(int id) {
    this.id = id;
  }

  final int id() {
    return id;
  }

  /** Returns the results. Only {@link Run#call} calls this, because it keeps the stack. */
  protected abstract Object invoke(Run run, ValueOrigin origin, Object[] arguments);
}
