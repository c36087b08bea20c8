package io.flotilla.shardkv.service.endpoint;

import io.flotilla.base.rpc.Access;
import io.flotilla.shardkv.service.call.Caller;
import io.flotilla.v1.Operation;

/** Sees the steps of range deletes and of reserved writers, with their callers. On the loop. */
@FunctionalInterface
public interface StepObserver {
  /** A step was admitted. Returns who gets its outcome in place of {@code caller}. */
  Caller watch(Operation step, Access access, Caller caller);
}
