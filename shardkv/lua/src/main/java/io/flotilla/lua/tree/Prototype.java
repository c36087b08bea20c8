package io.flotilla.lua.tree;

import io.flotilla.lua.runtime.LuaFunction;
import java.util.List;

/**
 * The definition of a function, which evaluates to a closure.
 *
 * @param captures where the enclosing function has each upvalue
 * @param height the levels of stack that the evaluation of the body needs at most
 */
public record Prototype(
    List<Variable> parameters,
    boolean hasVarargs,
    List<Assignable> captures,
    int slotCount,
    int height,
    Statement body)
    implements Expression {
  /** Returns the function of a whole script, which captures nothing. */
  public LuaFunction asScript() {
    return new Closure(0, this, new Cell[0]);
  }

  @Override
  public Object value(Frame frame) {
    frame.run.meter().allocateValues(2L + 2L * captures.size());
    Cell[] cells = new Cell[captures.size()];
    for (int i = 0; i < cells.length; i++) {
      cells[i] =
          captures.get(i) instanceof Assignable.Local local
              ? local.variable().cell(frame)
              : frame.upvalues[((Assignable.Upvalue) captures.get(i)).index()];
    }
    return frame.run.keep(new Closure(frame.run.nextId(), this, cells));
  }
}
