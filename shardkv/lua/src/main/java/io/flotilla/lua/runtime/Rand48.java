package io.flotilla.lua.runtime;

/**
 * The source of {@code math.random}. It is POSIX's {@code lrand48}, so a seed gives the same
 * numbers as in Redis.
 */
public final class Rand48 {
  private static final long MULTIPLIER = 0x5DEECE66DL;
  private static final long INCREMENT = 0xB;
  private static final long LOW_BITS = 0x330E;
  private static final long MASK = (1L << 48) - 1;

  private long state = LOW_BITS;

  Rand48() {}

  /** Starts another sequence. A new run has that of the seed 0. */
  public void seed(int seed) {
    state = ((long) seed << 16) | LOW_BITS;
  }

  /** Returns a number that is at least 0 and less than 1. */
  public double next() {
    state = (state * MULTIPLIER + INCREMENT) & MASK;
    return (double) ((state >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
  }
}
