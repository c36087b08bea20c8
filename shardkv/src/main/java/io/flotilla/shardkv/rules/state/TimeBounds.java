package io.flotilla.shardkv.rules.state;

/**
 * Bounds on the median of the voters' wall clocks, in milliseconds since 1970. Lifetimes start at
 * the upper bound and end by the lower one, so uncertainty never shortens them.
 *
 * @param earliest a majority of the clocks has reached this time
 * @param latest a majority of the clocks has not passed this time
 */
public record TimeBounds(long earliest, long latest) {
  /** The time of a command whose leader has not read the clocks. */
  public static final TimeBounds UNKNOWN = new TimeBounds(0, 0);

  public boolean isKnown() {
    return earliest != 0;
  }
}
