package io.flotilla.sim.history.check;

import io.flotilla.base.text.Printable;
import io.flotilla.sim.history.FaultLine;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Comparator;
import java.util.List;

/**
 * Turns the readings of a history's clock into seconds and steps, as a drill's report shows them.
 * Immutable.
 *
 * @param startNanos the call of the first operation
 * @param faults in any order; they are the steps, numbered from 1 by their start
 */
public record Timeline(long startNanos, List<FaultLine> faults) {
  static final int NANO_DIGITS = 9;

  public Timeline {
    faults = faults.stream().sorted(Comparator.comparingLong(FaultLine::call)).toList();
  }

  /** The time since the start. */
  public double seconds(long nanos) {
    return (nanos - startNanos) / 1e9;
  }

  /** The same with so many decimals. */
  String seconds(long nanos, int digits) {
    return BigDecimal.valueOf(nanos - startNanos, NANO_DIGITS)
        .setScale(digits, RoundingMode.DOWN)
        .toPlainString();
  }

  /** The number of the last step that has begun by then; 0 if there is none. */
  public int step(long nanos) {
    return (int) faults.stream().filter(fault -> fault.call() <= nanos).count();
  }

  /** Such as ", during step 2"; empty for a history without steps. */
  String place(long nanos) {
    int step = step(nanos);
    if (step == 0) {
      return faults.isEmpty() ? "" : ", before step 1";
    }
    boolean isOver = faults.get(step - 1).returned().orElse(Long.MAX_VALUE) < nanos;
    return (isOver ? ", after step " : ", during step ") + step;
  }

  /** The same with the step's name. */
  String namedPlace(long nanos) {
    return faults.isEmpty()
        ? ""
        : place(nanos) + " (" + Printable.of(faults.get(Math.max(0, step(nanos) - 1)).what()) + ")";
  }
}
