package io.flotilla.shardkv.service;

import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;

/**
 * One call in progress on this node.
 *
 * @param request the operation
 * @param deadlineNanos on this node's clock; after it the call is no longer proposed
 * @param caller receives the outcome once, on the loop
 */
record PendingOperation(Operation request, long deadlineNanos, Caller caller) {
  void complete(Outcome outcome) {
    caller.answer(outcome.toBuilder().setCall(request.getCall()).build());
  }

  /** Whether the deadline has passed or the client has gone. */
  boolean isOver(long nowNanos) {
    return deadlineNanos <= nowNanos || caller.isGone();
  }

  int sizeBytes() {
    return request.getSerializedSize();
  }
}
