package io.flotilla.client;

/**
 * The range in which the sum of an increment must lie. Bounds that admit no sum fail the call that
 * uses them.
 *
 * @param min the lowest sum
 * @param max the highest sum
 */
public record SumBounds(long min, long max) {
  /** The bounds of a quota. */
  public static SumBounds atMost(long max) {
    return new SumBounds(Long.MIN_VALUE, max);
  }

  /** The bounds of a stock or a balance. */
  public static SumBounds atLeast(long min) {
    return new SumBounds(min, Long.MAX_VALUE);
  }
}
