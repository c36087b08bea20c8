package io.flotilla.bench.measure;

import java.util.function.ToDoubleFunction;

/**
 * The times of a comparison, in seconds.
 *
 * @param warm the longest warm-up of one side
 * @param turn the length of a turn
 * @param limit the time of the whole comparison, with the warm-ups
 * @param figure the comparison ends early when the ratios of this figure are narrow
 */
record TurnSchedule(double warm, double turn, double limit, ToDoubleFunction<Turn> figure) {
  static TurnSchedule ofRates(double warm, double turn, double limit) {
    return new TurnSchedule(warm, turn, limit, Turn::rate);
  }

  /** Single calls are over in a millisecond, so short turns have enough of them. */
  static TurnSchedule ofLatencies(double warm, double limit) {
    return new TurnSchedule(warm, 0.25, limit, Turn::p50Millis);
  }
}
