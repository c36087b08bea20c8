package io.flotilla.base.port;

import java.util.concurrent.TimeUnit;

/**
 * What one address may use on one port before it logs in.
 *
 * @param connections its connections at one time
 * @param bytes what is read from each
 * @param timeoutNanos how long each may stay
 */
public record LoginLimits(int connections, long bytes, long timeoutNanos) {
  /** The limits of a node that sets none. */
  public static final LoginLimits DEFAULT =
      new LoginLimits(256, 64 << 10, TimeUnit.SECONDS.toNanos(30));

  /** The connections of all addresses together. */
  long connectionsInAll() {
    return 4L * connections;
  }
}
