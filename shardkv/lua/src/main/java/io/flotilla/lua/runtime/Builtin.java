package io.flotilla.lua.runtime;

import java.util.function.Function;

/** A function that is written in Java. */
public final class Builtin extends LuaFunction {
  /**
   * This covers the frames between a function such as {@code gsub} and the function that it calls.
   */
  private static final int LEVELS = 7;

  private final Function<Arguments, Object> body;

  public Builtin(int id, Function<Arguments, Object> body) {
    super(id);
    this.body = body;
  }

  @Override
  protected Object invoke(Run run, ValueOrigin origin, Object[] arguments) {
    run.meter().descend(LEVELS);
    Object results = body.apply(new Arguments(run, origin, arguments));
    run.meter().ascend(LEVELS);
    return results;
  }
}
