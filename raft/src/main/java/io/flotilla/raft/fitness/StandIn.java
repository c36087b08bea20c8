package io.flotilla.raft.fitness;

import io.flotilla.internal.v1.NodeHealth;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a node's own faults keep it from standing in for one that is about to stop. Pure.
 *
 * <p>Demanding that it is fit would be simpler. But when a bad setting or a crowded storage system
 * hits all nodes, no node could then be restarted for the cure. So it may have the faults of the
 * node that stops, because the group loses nothing better than what it keeps.
 *
 * <p>A stop cannot wait for the verdict on a log, which takes ten seconds. It looks at the latest
 * write instead. Each report starts one if there is none, so a disk that hangs shows in the next.
 */
final class StandIn {
  /** The waits of a log under load vary by this factor, as a write may queue behind another. */
  private static final int TIMES_ALIKE = 2;

  private StandIn() {}

  /** A fault of {@code node} that {@code stopping} does not have. */
  static Optional<Condition> obstacle(NodeHealth node, NodeHealth stopping) {
    Set<Condition> faults = Condition.faultsOf(node);
    Set<Condition> shared = Condition.faultsOf(stopping);
    // SAFETY stops-rely-on-durable-logs: a log that hangs is long, but acknowledges nothing
    if (node.getLogWaitMs() > Fitness.LOG_WAIT_MAX.toMillis()) {
      faults.add(Condition.STALLED_LOG);
    }
    // A disk that crawls still acknowledges writes, and one that hangs is no match for it.
    long allowedMillis = (long) TIMES_ALIKE * stopping.getLogWaitMs();
    if (allowedMillis > Fitness.LOG_WAIT_MAX.toMillis() && node.getLogWaitMs() <= allowedMillis) {
      shared.add(Condition.STALLED_LOG);
    } else {
      shared.remove(Condition.STALLED_LOG);
    }
    faults.removeAll(shared);
    return faults.stream().findFirst();
  }
}
