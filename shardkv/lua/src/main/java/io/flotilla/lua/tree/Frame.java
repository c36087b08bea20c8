package io.flotilla.lua.tree;

import io.flotilla.lua.runtime.Run;

/** The variables of one call. */
public final class Frame {
  final Run run;
  final Object[] slots;
  final Cell[] upvalues;
  final Object[] varargs;

  Frame(Run run, int slotCount, Cell[] upvalues, Object[] varargs) {
    this.run = run;
    this.slots = new Object[slotCount];
    this.upvalues = upvalues;
    this.varargs = varargs;
  }
}
