package io.flotilla.raft.host;

import io.flotilla.raft.replica.GroupRunner;
import java.util.List;

/**
 * Transfers a node's leaderships before it stops, then writes checkpoints to shorten the next
 * replay. A transfer costs a group a few round trips; a vanished leader costs an election timeout.
 * Owned by the loop.
 */
final class GracefulShutdown {
  private final Runnable then;

  /** Unfinished steps, plus one until all have started, because some finish at once. */
  private int open = 1;

  private GracefulShutdown(Runnable then) {
    this.then = then;
  }

  /** Calls {@code then} once, when every transfer and checkpoint has succeeded or failed. */
  static void of(List<GroupRunner<?>> replicas, Runnable then) {
    transferLeaderships(replicas, () -> checkpointForShutdown(replicas, then));
  }

  private static void transferLeaderships(List<GroupRunner<?>> replicas, Runnable then) {
    GracefulShutdown transfers = new GracefulShutdown(then);
    for (GroupRunner<?> replica : replicas) {
      List<Integer> successors = replica.successors();
      if (!successors.isEmpty()) {
        // Spreads the groups over the nodes.
        int turn = Math.floorMod(replica.id().gid(), successors.size());
        transfers.open++;
        replica.group().transferLeader(successors.get(turn), result -> transfers.ended());
      }
    }
    transfers.ended();
  }

  private static void checkpointForShutdown(List<GroupRunner<?>> replicas, Runnable then) {
    GracefulShutdown checkpoints = new GracefulShutdown(then);
    for (GroupRunner<?> replica : replicas) {
      checkpoints.open++;
      replica.checkpointForShutdown(checkpoints::ended);
    }
    checkpoints.ended();
  }

  private void ended() {
    open--;
    if (open == 0) {
      then.run();
    }
  }
}
