package io.flotilla.base.rpc;

/**
 * What long links do to the limits that suit one site. The distance is the time of a round trip
 * without load, which {@code RaftHost.distanceNanos} measures for the farthest peer. Pure.
 */
public final class Distance {
  private Distance() {}

  /** A time limit that is {@code nearNanos} nearby, and never ends before so many round trips. */
  public static long timeLimit(long nearNanos, int roundTrips, long distanceNanos) {
    return Math.max(nearNanos, roundTrips * distanceNanos);
  }

  /**
   * How many steps take the place of one that needs {@code nearNanos} nearby. Over a long link a
   * step mostly waits, so these together make no more work in a second than one does nearby.
   */
  public static int overlap(long nearNanos, int most, long distanceNanos) {
    return (int) Math.max(1, Math.min(most, distanceNanos / nearNanos));
  }
}
