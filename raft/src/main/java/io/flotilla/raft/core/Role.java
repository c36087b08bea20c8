package io.flotilla.raft.core;

import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.core.message.Message;

/** A replica's role in its term (figure 4), with the rules of that role. */
sealed interface Role permits Follower, PreCandidate, Candidate, Leader {
  GroupStatus.Role kind();

  /** Node id of the term's leader, 0 if unknown. */
  default int leader() {
    return 0;
  }

  /**
   * Whether this replica knows of a live leader. If so it supports no candidate, so a partitioned
   * node rejoins without disruption (section 6; thesis 4.2.3).
   */
  default boolean sticksToLeader() {
    return false;
  }

  /** Whether the replica is quiescent. */
  default boolean isQuiescent() {
    return false;
  }

  /** Ends quiescence because of replica {@code from}, which may be this one. */
  default void wake(int from) {}

  /** Checks the role's timers. */
  void tick();

  /** Acts on a message of the current term that is neither a pre-vote nor an answer to one. */
  void step(int from, Message message);
}
