package io.flotilla.bench.cluster;

import java.util.random.RandomGenerator;

/**
 * The APIs that one client can use.
 *
 * @param library the client library, with a session
 * @param unary unary calls to a random node
 * @param batched calls without a session on streams to leaders
 */
record Doors(Door library, Door unary, Door batched) {
  /** One in this many calls is made without the client library. */
  private static final int PLAIN_OF = 3;

  private static final int BATCHED_OF = 4;

  /** A random API for a call on one key. */
  Door any(RandomGenerator random) {
    if (random.nextInt(PLAIN_OF) > 0) {
      return library;
    }
    return random.nextInt(BATCHED_OF) == 0 ? batched : unary;
  }

  /** A random API among those that merge scans across groups. */
  Door merging(RandomGenerator random) {
    return random.nextInt(PLAIN_OF) > 0 ? library : unary;
  }
}
