package io.flotilla.client.transaction;

import io.flotilla.v1.FailedCondition;
import io.flotilla.v1.RangesRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A condition of a transaction that no shard can compare. Each try asks it while it holds all its
 * locks, and that instant is the transaction's place in the serial order.
 */
public interface LockedCheck {
  /** Gives the condition that does not hold, if there is one. It starts on the loop. */
  CompletableFuture<Optional<FailedCondition>> ask(RangesRequest.Locks locks, long deadlineNanos);
}
