package io.flotilla.shardkv.cut;

import io.flotilla.internal.v1.PinOrder;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Keeps the state of the groups that this node leads at exactly a cut. A refusal is one line for
 * the caller, and fails only the request with that order. On the loop.
 */
public interface CutPins {
  /**
   * Does the slow work before any writer waits. The attempt fails unless {@code ready} is called
   * within a second, with a refusal or with nothing.
   */
  void prepare(OpenGroup group, PinOrder order, Consumer<Optional<String>> ready);

  /** Keeps the state that the group has applied in this loop step, or returns a refusal. */
  Optional<String> pin(OpenGroup group, PinOrder order);

  /** Drops what an order holds in any group. This call can be lost, so pins must also time out. */
  void release(long id);
}
