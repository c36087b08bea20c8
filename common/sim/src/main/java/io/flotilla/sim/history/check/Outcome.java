package io.flotilla.sim.history.check;

/** The possible results of a check. */
public enum Outcome {
  /** One order explains everything. */
  LINEARIZABLE,
  /** No order does. */
  VIOLATION,
  /** The budget ran out first. */
  UNDECIDED
}
