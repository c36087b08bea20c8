package io.flotilla.bench.simulation.workload;

import java.util.random.RandomGenerator;

/**
 * The APIs that one client can use.
 *
 * @param library the client library, with a session
 * @param unary unary calls to a random node
 * @param batched calls without a session on streams to the nodes of a group
 */
record ClientApis(ClientApi library, ClientApi unary, ClientApi batched) {
  /** One in this many calls is made without the client library. */
  private static final int PLAIN_OF = 3;

  private static final int BATCHED_OF = 4;

  /** A random API for a call on one key. */
  ClientApi any(RandomGenerator random) {
    if (random.nextInt(PLAIN_OF) > 0) {
      return library;
    }
    return random.nextInt(BATCHED_OF) == 0 ? batched : unary;
  }

  /** A random API among those that merge scans across groups. */
  ClientApi merging(RandomGenerator random) {
    return random.nextInt(PLAIN_OF) > 0 ? library : unary;
  }
}
