package io.flotilla.sim;

import java.util.random.RandomGenerator;

/**
 * Network delays, in nanoseconds.
 *
 * @param delayMin the minimum one-way delay
 * @param delayMax the maximum without a fault
 * @param perKilobyte added for every 1,024 bytes
 * @param keepaliveMax the longest time to detect a silent peer
 * @param reconnectMax the longest backoff after a refused connection
 */
public record NetworkTiming(
    long delayMin, long delayMax, long perKilobyte, long keepaliveMax, long reconnectMax) {
  /** One rack. */
  public static final NetworkTiming RACK =
      new NetworkTiming(50_000, 500_000, 1_000, 2_000_000_000L, 100_000_000);

  long delayNanos(RandomGenerator random, int bytes) {
    return random.nextLong(delayMin, delayMax + 1) + (((long) bytes * perKilobyte) >>> 10);
  }
}
