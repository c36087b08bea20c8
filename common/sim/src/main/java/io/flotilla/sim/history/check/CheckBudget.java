package io.flotilla.sim.history.check;

import java.util.function.BooleanSupplier;

/**
 * The work that a check may do before it reports undecided. It is counted, not timed, so a history
 * gets the same verdict everywhere.
 *
 * @param stepsPerKey the states that the search of one key may visit
 * @param memoryInts the ints available for caching dead ends; exceeding them costs steps, not
 *     correctness
 * @param giveUp polled every few thousand steps; true ends the check early
 */
public record CheckBudget(long stepsPerKey, int memoryInts, BooleanSupplier giveUp) {
  /** Decides histories of a million operations, in at most 300 MiB of memory. */
  public static final CheckBudget DEFAULT = new CheckBudget(20_000_000, 32 << 20, () -> false);

  /** This budget, with {@code steps} for each key. */
  public CheckBudget withStepsPerKey(long steps) {
    return new CheckBudget(steps, memoryInts, giveUp);
  }

  /** This budget, given up when {@code giveUp} says so. */
  public CheckBudget withGiveUp(BooleanSupplier giveUp) {
    return new CheckBudget(stepsPerKey, memoryInts, giveUp);
  }
}
