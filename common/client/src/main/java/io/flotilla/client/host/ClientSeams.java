package io.flotilla.client.host;

import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.runtime.EventLoop;
import java.util.random.RandomGenerator;

/**
 * The loop, network and randomness that a client uses.
 *
 * @param loop owns all mutable state of the client
 * @param rpc reaches the nodes
 * @param random adds jitter to retries
 */
public record ClientSeams(EventLoop loop, Rpc rpc, RandomGenerator random) {
  /** The method whose streams carry the calls on keys. They are used only on {@code loop}. */
  public static final String BATCH = "flotilla.v1.Kv/Batch";
}
