package io.flotilla.lua.tree;

import io.flotilla.lua.runtime.Holder;
import io.flotilla.lua.runtime.LuaFunction;
import io.flotilla.lua.runtime.Meter;
import io.flotilla.lua.runtime.Run;
import io.flotilla.lua.runtime.ValueOrigin;
import io.flotilla.lua.runtime.Values;
import java.util.List;

/** A function of a script, with the variables that it has captured. */
final class Closure extends LuaFunction implements Holder {
  /** This covers the frames between an operator or a call and the body. */
  private static final int CALL_LEVELS = 6;

  private final Prototype prototype;
  private final Cell[] upvalues;

  Closure(int id, Prototype prototype, Cell[] upvalues) {
    super(id);
    this.prototype = prototype;
    this.upvalues = upvalues;
  }

  /**
   * A call that is ready to run. A function returns one for a tail call, which so needs no stack.
   */
  record Pending(Prototype prototype, Frame frame) {
    Object execute() {
      frame.run.meter().descend(CALL_LEVELS + prototype.height());
      Object outcome = prototype.body().execute(frame);
      frame.run.meter().ascend(CALL_LEVELS + prototype.height());
      return outcome;
    }
  }

  @Override
  public long textBytes() {
    long bytes = 0;
    for (Cell cell : upvalues) {
      bytes += Meter.textBytes(cell.value);
    }
    return bytes;
  }

  Pending prepare(Run run, Object[] arguments) {
    List<Variable> parameters = prototype.parameters();
    run.meter().step(1L + parameters.size() + prototype.slotCount() / 4);
    Object[] varargs =
        prototype.hasVarargs() ? Values.skip(arguments, parameters.size()) : Values.NONE;
    Frame frame = new Frame(run, prototype.slotCount(), upvalues, varargs);
    Variable.declareAll(parameters, frame, arguments);
    return new Pending(prototype, frame);
  }

  @Override
  protected Object invoke(Run run, ValueOrigin origin, Object[] arguments) {
    Object outcome = prepare(run, arguments).execute();
    if (outcome instanceof Pending) {
      // For the levels of error(), a function that made a tail call is a caller without a line.
      run.at(0).pushCall();
    }
    while (outcome instanceof Pending next) {
      outcome = next.execute();
    }
    return outcome == Statement.Flow.NEXT ? Values.NONE : outcome;
  }
}
