package io.flotilla.lua.tree;

import io.flotilla.lua.runtime.Operations;

/** An expression that can be assigned to. */
public sealed interface Assignable extends Expression {
  void assign(Frame frame, Object value, int line);

  /** Evaluates the table and the key, if there are any, so that no assignment can change them. */
  default Assignable pinned(Frame frame) {
    return this;
  }

  /** A variable of the running function. */
  record Local(Variable variable) implements Assignable {
    @Override
    public Object value(Frame frame) {
      return variable.get(frame);
    }

    @Override
    public void assign(Frame frame, Object value, int line) {
      variable.set(frame, value);
    }

    @Override
    public String kind() {
      return "local";
    }

    @Override
    public String name() {
      return variable.name();
    }
  }

  /** A variable of an enclosing function. */
  record Upvalue(String name, int index) implements Assignable {
    @Override
    public Object value(Frame frame) {
      return frame.upvalues[index].value;
    }

    @Override
    public void assign(Frame frame, Object value, int line) {
      frame.upvalues[index].value = value;
    }

    @Override
    public String kind() {
      return "upvalue";
    }
  }

  /** A name that is not declared. */
  record Global(String name, int line) implements Assignable {
    @Override
    public Object value(Frame frame) {
      return Operations.index(frame.run.at(line), frame.run.globals(), UNKNOWN, name);
    }

    @Override
    public void assign(Frame frame, Object value, int line) {
      Operations.rawSet(frame.run.at(line), frame.run.globals(), name, value);
    }

    @Override
    public String kind() {
      return "global";
    }
  }

  /** The expressions {@code table[key]} and {@code table.key}. */
  record Field(Expression table, Expression key, int line) implements Assignable {
    @Override
    public Object value(Frame frame) {
      Object target = table.value(frame);
      Object index = key.value(frame);
      return Operations.index(frame.run.at(line), target, table, index);
    }

    @Override
    public Assignable pinned(Frame frame) {
      Expression target =
          new Enclosed(new Constant(table.value(frame)), table.kind(), table.name());
      return new Field(target, new Constant(key.value(frame)), line);
    }

    @Override
    public void assign(Frame frame, Object value, int line) {
      Operations.assign(frame.run.at(line), table.value(frame), table, key.value(frame), value);
    }

    @Override
    public String kind() {
      return "field";
    }

    @Override
    public String name() {
      return key instanceof Constant literal && literal.constant() instanceof String text
          ? text
          : "?";
    }
  }
}
