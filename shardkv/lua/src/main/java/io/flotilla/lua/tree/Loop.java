package io.flotilla.lua.tree;

import static io.flotilla.lua.runtime.Nil.NIL;

import io.flotilla.lua.runtime.Meter;
import io.flotilla.lua.runtime.Run;
import io.flotilla.lua.runtime.ValueOrigin;
import io.flotilla.lua.runtime.Values;
import java.util.List;

/** A statement that repeats its body. The steps of the body include those of the loop's head. */
public sealed interface Loop extends Statement {
  private static Object after(Object outcome) {
    return outcome == Flow.BREAK ? Flow.NEXT : outcome;
  }

  /** Executes the body of a loop that holds so much memory in strings. */
  private static Object holding(long bytes, Statement body, Frame frame) {
    frame.loopBytes += bytes;
    Object outcome = body.execute(frame);
    frame.loopBytes -= bytes;
    return outcome;
  }

  /** The statement {@code while}. */
  record While(Expression condition, Statement body) implements Loop {
    @Override
    public Object execute(Frame frame) {
      Object outcome = Flow.NEXT;
      while (outcome == Flow.NEXT && Values.isTrue(condition.value(frame))) {
        outcome = body.execute(frame);
      }
      return after(outcome);
    }
  }

  /** The statement {@code repeat}. */
  record Repeat(Statement body, Expression until) implements Loop {
    @Override
    public Object execute(Frame frame) {
      Object outcome;
      do {
        outcome = body.execute(frame);
      } while (outcome == Flow.NEXT && !Values.isTrue(until.value(frame)));
      return after(outcome);
    }
  }

  /** The statement {@code for variable = start, limit, step}. */
  record Counting(
      Variable variable,
      Expression start,
      Expression limit,
      Expression step,
      int line,
      Statement body)
      implements Loop {
    @Override
    public Object execute(Frame frame) {
      Object[] range = {start.value(frame), limit.value(frame), step.value(frame)};
      double first = number(frame.run, range[0], "initial value");
      double last = number(frame.run, range[1], "limit");
      double stride = number(frame.run, range[2], "step");
      Object outcome = Flow.NEXT;
      long heldBytes = Meter.textBytes(range);
      // Lua starts one stride early, which shows in the rounding.
      double counter = first - stride + stride;
      while (outcome == Flow.NEXT && (stride > 0 ? counter <= last : counter >= last)) {
        variable.declare(frame, counter);
        outcome = holding(heldBytes, body, frame);
        counter += stride;
      }
      return after(outcome);
    }

    private double number(Run run, Object value, String role) {
      if (Values.toNumber(run.meter(), value) instanceof Double number) {
        return number;
      }
      throw run.at(line).fault("'for' " + role + " must be a number");
    }
  }

  /** The statement {@code for variables in source}. */
  record Iterating(List<Variable> variables, List<Expression> source, int line, Statement body)
      implements Loop {
    private static final ValueOrigin GENERATOR = new ValueOrigin.Named("", "(for generator)");

    @Override
    public Object execute(Frame frame) {
      Object[] iterator = Expression.values(source, frame);
      Object control = Values.at(iterator, 2);
      Object outcome = Flow.NEXT;
      while (outcome == Flow.NEXT) {
        Object[] arguments = {Values.at(iterator, 1), control};
        Object results = frame.run.at(line).call(Values.at(iterator, 0), GENERATOR, arguments);
        control = Values.first(results);
        if (control == NIL) {
          break;
        }
        Object[] values = Values.all(results);
        Variable.declareAll(variables, frame, values);
        long heldBytes =
            Meter.textBytes(iterator) + Meter.textBytes(arguments) + Meter.textBytes(values);
        outcome = holding(heldBytes, body, frame);
      }
      return after(outcome);
    }
  }
}
