package io.flotilla.raft.host;

import java.util.List;

/**
 * Hands over all that a node leads before it stops, then has written out what its next start would
 * have to apply again. A group whose leader goes without a word waits for an election timeout; one
 * that is handed over misses a few round trips. Owned by the loop.
 */
final class GracefulShutdown {
  private final Runnable then;

  /** Steps without an end, and one more until all have begun: some end at once. */
  private int open = 1;

  private GracefulShutdown(Runnable then) {
    this.then = then;
  }

  /** {@code then} is called once, when each transfer and checkpoint has ended, well or not. */
  static void of(List<GroupRunner<?>> replicas, Runnable then) {
    handOver(replicas, () -> writeOut(replicas, then));
  }

  private static void handOver(List<GroupRunner<?>> replicas, Runnable then) {
    GracefulShutdown transfers = new GracefulShutdown(then);
    for (GroupRunner<?> replica : replicas) {
      List<Integer> successors = replica.successors();
      if (!successors.isEmpty()) {
        // Not all to the same node.
        int turn = Math.floorMod(replica.id().gid(), successors.size());
        transfers.open++;
        replica.group().transferLeader(successors.get(turn), result -> transfers.ended());
      }
    }
    transfers.ended();
  }

  private static void writeOut(List<GroupRunner<?>> replicas, Runnable then) {
    GracefulShutdown checkpoints = new GracefulShutdown(then);
    for (GroupRunner<?> replica : replicas) {
      checkpoints.open++;
      replica.writeOut(checkpoints::ended);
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
