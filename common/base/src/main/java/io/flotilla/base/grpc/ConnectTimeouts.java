package io.flotilla.base.grpc;

import io.flotilla.base.check.Check;
import java.util.concurrent.TimeUnit;

/**
 * How long connecting may take.
 *
 * @param waitNanos how long a call waits for the connection before it fails as unsent
 * @param waits how many waits may time out before the connection is replaced
 */
record ConnectTimeouts(long waitNanos, int waits) {
  static final ConnectTimeouts DEFAULT = new ConnectTimeouts(TimeUnit.SECONDS.toNanos(2), 5);

  private static final int WAITS_MAX = 1 << 10;

  ConnectTimeouts {
    Check.that(waitNanos > 0 && waits > 0, "connect timeouts");
  }

  /** The timeouts for a replacement connection. They grow so that a very slow connect succeeds. */
  ConnectTimeouts longer() {
    return new ConnectTimeouts(waitNanos, Math.min(2 * waits, WAITS_MAX));
  }
}
