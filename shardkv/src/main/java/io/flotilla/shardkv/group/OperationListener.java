package io.flotilla.shardkv.group;

import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;

/** Observes the results of client operations, for metrics and cross-group invariants. */
public interface OperationListener {
  /**
   * Called on the group's loop after {@code operation} is applied and before its effects are
   * visible. Called on every replica, and again when a restart replays the operation.
   */
  void applied(KvCommand.Mutate operation, KvResult result);
}
