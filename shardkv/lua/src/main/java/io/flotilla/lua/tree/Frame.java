package io.flotilla.lua.tree;

import io.flotilla.lua.runtime.Holder;
import io.flotilla.lua.runtime.Meter;
import io.flotilla.lua.runtime.Run;

/**
 * The variables of one call. Between its statements, a string is held by one of them, by a {@link
 * Holder}, or by a suspended caller or loop. So that is where the run gives back its other strings.
 */
public final class Frame {
  final Run run;
  final Object[] slots;
  final Cell[] upvalues;
  final Object[] varargs;

  /** The memory of all strings when the call began. Its callers hold no others until it ends. */
  private long callerBytes;

  /** The memory of the strings that the running loops hold outside of variables. */
  long loopBytes;

  private long nextCollection;

  Frame(Run run, int slotCount, Cell[] upvalues, Object[] varargs) {
    this.run = run;
    this.slots = new Object[slotCount];
    this.upvalues = upvalues;
    this.varargs = varargs;
    this.callerBytes = run.meter().textBytes();
    this.nextCollection = run.meter().nextCollection();
  }

  /** Takes the place of the frame that has made a tail call, whose variables end with it. */
  void succeed(Frame caller) {
    callerBytes = caller.callerBytes;
    nextCollection = caller.nextCollection;
  }

  void collectIfDue() {
    if (run.meter().textBytes() > nextCollection) {
      long bytes = callerBytes + loopBytes + Meter.textBytes(varargs);
      for (Object slot : slots) {
        bytes += Meter.textBytes(slot instanceof Cell cell ? cell.value : slot);
      }
      run.collect(bytes);
      nextCollection = run.meter().nextCollection();
    }
  }
}
