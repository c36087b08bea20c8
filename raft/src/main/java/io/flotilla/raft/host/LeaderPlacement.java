package io.flotilla.raft.host;

import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.transport.PeerLinks;
import java.util.Optional;

/** For how long one replica has led, and whether it should go on. Owned by the loop. */
final class LeaderPlacement {
  private static final long MILLI = 1_000_000;

  /** Ticks between two looks at who else could lead. */
  private static final int TICKS_BETWEEN = 20;

  private final int home;
  private final WriteDelay own;
  private final PeerLinks links;
  private final long tickNanos;
  private long term;
  private long ticksLed;
  private long termAskedFor;

  /**
   * @param home the node that should lead if all are well, 0 if it does not matter
   * @param own of this node's log
   * @param links know that of others
   */
  LeaderPlacement(int home, WriteDelay own, PeerLinks links, long tickNanos) {
    this.home = home;
    this.own = own;
    this.links = links;
    this.tickNanos = tickNanos;
  }

  /** Somebody wants this replica, which leads {@code term}, to lead: it does not go home in it. */
  void stay(long led) {
    termAskedFor = led;
  }

  /** A tick went by; the node to hand over to, if it is time. */
  Optional<Integer> tick(RaftCore core) {
    GroupStatus status = core.status();
    if (!status.isLeader() || status.term() != term) {
      term = status.term();
      ticksLed = 0;
      return Optional.empty();
    }
    if (++ticksLed % TICKS_BETWEEN != 0) {
      return Optional.empty();
    }
    Optional<Integer> successor =
        LeaderChoice.successor(
            own.millis(),
            ticksLed * tickNanos / MILLI,
            term == termAskedFor ? 0 : home,
            core.successors().stream()
                .map(node -> new LeaderChoice.Candidate(node, links.writeDelayMillisOf(node)))
                .toList());
    // An attempt that fails holds up writes for a moment: the next comes no sooner than the first.
    ticksLed = successor.isPresent() ? 0 : ticksLed;
    return successor;
  }
}
