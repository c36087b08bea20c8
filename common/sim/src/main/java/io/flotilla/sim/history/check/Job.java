package io.flotilla.sim.history.check;

/**
 * A step that takes effect at one instant between two marks.
 *
 * <p>A job can stand for a whole chain of values (see {@link ValueChains}). For operations that
 * need another value or absence, the chain is atomic. An operation that accepts any of its values
 * ({@link Transitions#fitsWithin}) may also happen inside it, from its start on.
 *
 * @param type its effect, see {@link Transitions}
 * @param start its earliest start
 * @param call its earliest end
 * @param returned the latest time of its effect; {@link Mark#OPEN} if it may never happen
 */
record Job(int type, Mark start, Mark call, Mark returned) {
  /** An instantaneous job. */
  static Job at(int type, Mark call, Mark returned) {
    return new Job(type, call, call, returned);
  }

  boolean isCertain() {
    return returned.time() != KeyOp.OPEN;
  }
}
