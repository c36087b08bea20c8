package io.flotilla.lua.tree;

import io.flotilla.lua.runtime.Values;
import java.util.List;

/** The declaration of a local variable, with its slot in the frame. */
public final class Variable {
  private final String name;
  private final int slot;
  private boolean isCaptured;

  public Variable(String name, int slot) {
    this.name = name;
    this.slot = slot;
  }

  public String name() {
    return name;
  }

  /**
   * Notes during compilation that an inner function uses the variable, so its slot holds a cell.
   */
  public void capture() {
    isCaptured = true;
  }

  /** Makes a new instance of the variable, which earlier closures do not share. */
  void declare(Frame frame, Object value) {
    frame.slots[slot] = isCaptured ? new Cell(value) : value;
  }

  static void declareAll(List<Variable> variables, Frame frame, Object[] values) {
    for (int i = 0; i < variables.size(); i++) {
      variables.get(i).declare(frame, Values.at(values, i));
    }
  }

  Object get(Frame frame) {
    return isCaptured ? cell(frame).value : frame.slots[slot];
  }

  void set(Frame frame, Object value) {
    if (isCaptured) {
      cell(frame).value = value;
    } else {
      frame.slots[slot] = value;
    }
  }

  Cell cell(Frame frame) {
    return (Cell) frame.slots[slot];
  }
}
