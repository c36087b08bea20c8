package io.flotilla.lua.tree;

import io.flotilla.lua.runtime.Arithmetic;
import io.flotilla.lua.runtime.Operations;
import io.flotilla.lua.runtime.Run;
import io.flotilla.lua.runtime.ValueOrigin;
import io.flotilla.lua.runtime.Values;
import java.util.Arrays;
import java.util.List;

/** A node that has a value. */
public interface Expression extends ValueOrigin {
  Object value(Frame frame);

  /** Returns all results, which differ from the value only for a call and for {@code ...}. */
  default Object results(Frame frame) {
    return value(frame);
  }

  /** Evaluates a list, in which the last expression gives all its results. */
  static Object[] values(List<Expression> list, Frame frame) {
    if (list.isEmpty()) {
      return Values.NONE;
    }
    int last = list.size() - 1;
    Object[] values = new Object[last + 1];
    for (int i = 0; i < last; i++) {
      values[i] = list.get(i).value(frame);
    }
    values[last] = list.get(last).results(frame);
    if (values[last] instanceof Object[] rest) {
      frame.run.meter().allocateValues(rest.length);
      values = Arrays.copyOf(values, last + rest.length);
      System.arraycopy(rest, 0, values, last, rest.length);
    }
    return values;
  }

  /** A literal. */
  record Constant(Object constant) implements Expression {
    @Override
    public Object value(Frame frame) {
      return constant;
    }
  }

  /** The expression {@code ...}. */
  record Varargs() implements Expression {
    @Override
    public Object value(Frame frame) {
      return Values.first(frame.varargs);
    }

    @Override
    public Object results(Frame frame) {
      return frame.varargs;
    }
  }

  /** An expression in parentheses, which has one result and cannot be assigned to. */
  record Enclosed(Expression inner, String kind, String name) implements Expression {
    @Override
    public Object value(Frame frame) {
      return inner.value(frame);
    }
  }

  /** The operators {@code and} and {@code or}. */
  record Logical(boolean isOr, Expression left, Expression right) implements Expression {
    @Override
    public Object value(Frame frame) {
      Object first = left.value(frame);
      return Values.isTrue(first) == isOr ? first : right.value(frame);
    }
  }

  /** The operator {@code not}, {@code #} or {@code -}, named by its first character. */
  record Unary(char operator, Expression operand, int line) implements Expression {
    @Override
    public Object value(Frame frame) {
      Object value = operand.value(frame);
      return switch (operator) {
        case '#' -> Operations.length(frame.run.at(line), value, operand);
        case '-' -> Arithmetic.UNM.apply(frame.run.at(line), value, operand, value, operand);
        default -> !Values.isTrue(value);
      };
    }
  }

  /** An arithmetic operator with two operands. */
  record Calculation(Arithmetic operator, Expression left, Expression right, int line)
      implements Expression {
    @Override
    public Object value(Frame frame) {
      Object x = left.value(frame);
      Object y = right.value(frame);
      return operator.apply(frame.run.at(line), x, left, y, right);
    }
  }

  /** A comparison or a concatenation. */
  record Binary(String operator, Expression left, Expression right, int line)
      implements Expression {
    @Override
    public Object value(Frame frame) {
      Object x = left.value(frame);
      Object y = right.value(frame);
      Run run = frame.run.at(line);
      return switch (operator) {
        case "==" -> Operations.areEqual(run, x, y);
        case "~=" -> !Operations.areEqual(run, x, y);
        case "<" -> Operations.isLess(run, x, y);
        case ">" -> Operations.isLess(run, y, x);
        case "<=" -> Operations.isAtMost(run, x, y);
        case ">=" -> Operations.isAtMost(run, y, x);
        default -> Operations.concat(run, x, left, y, right);
      };
    }
  }
}
