package io.flotilla.raft.host;

import io.flotilla.base.runtime.Countdown;
import io.flotilla.raft.replica.GroupRunner;
import java.util.List;

/**
 * Transfers a node's leaderships before it stops, then writes checkpoints to shorten the next
 * replay. A transfer costs a group a few round trips; a vanished leader costs an election timeout.
 * Owned by the loop.
 */
final class GracefulShutdown {
  private GracefulShutdown() {}

  /** Calls {@code then} once, when every transfer and checkpoint has succeeded or failed. */
  static void of(List<GroupRunner<?>> replicas, Runnable then) {
    Runnable checkpoints =
        () -> Countdown.forEach(replicas, GroupRunner::checkpointForShutdown, then);
    Countdown.forEach(replicas, GracefulShutdown::transferLeadership, checkpoints);
  }

  private static void transferLeadership(GroupRunner<?> replica, Runnable ended) {
    replica.handOver(replica.successors(), ended);
  }
}
