package io.flotilla.shardkv.service;

import io.flotilla.v1.Outcome;

/** Receives the outcome of an operation. On the loop. */
@FunctionalInterface
public interface Caller {
  /** Called exactly once, even if the client has gone. */
  void answer(Outcome outcome);

  /** Whether the client has stopped waiting, so that a read or a call that waits can be dropped. */
  default boolean isGone() {
    return false;
  }
}
