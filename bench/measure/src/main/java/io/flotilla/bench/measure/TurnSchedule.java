package io.flotilla.bench.measure;

/**
 * The times of a comparison, in seconds.
 *
 * @param warm the longest warm-up of one side, and the extra time for turns while compilers are
 *     busy
 * @param turn the length of a turn
 * @param limit the time for all turns
 * @param chargesLateWork whether what a store does between its turns counts as their cost
 */
record TurnSchedule(double warm, double turn, double limit, boolean chargesLateWork) {
  TurnSchedule(double warm, double turn, double limit) {
    this(warm, turn, limit, true);
  }

  /** Between turns of reads, a store works on earlier writes, as with a snapshot on a timer. */
  static TurnSchedule ofReads(double warm, double turn, double limit) {
    return new TurnSchedule(warm, turn, limit, false);
  }
}
