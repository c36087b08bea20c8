package io.flotilla.raft.core;

import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.Membership;
import io.flotilla.raft.core.log.HardState;
import java.util.Optional;

/** The state that the last {@code Ready} reported to the host; the next one reports the changes. */
final class ReportedState {
  private final Replica replica;
  private HardState hardState;
  private GroupStatus.Role role;
  private long term;
  private int leader;
  private Membership membership;

  /**
   * @param found the hard state on disk
   */
  ReportedState(Replica replica, HardState found) {
    this.replica = replica;
    this.hardState = found;
    this.role = replica.role().kind();
    this.term = replica.term();
    this.membership = replica.membership();
  }

  boolean isOutdated() {
    return isVoteNew() || isStatusNew();
  }

  /** Records role, term, leader and membership; returns whether any changed. */
  boolean updateStatus() {
    boolean isNew = isStatusNew();
    role = replica.role().kind();
    term = replica.term();
    leader = replica.role().leader();
    membership = replica.membership();
    return isNew;
  }

  /**
   * The hard state to persist, if any.
   *
   * @param writesEntries whether entries are written anyway; a new commit index alone does not
   *     justify a write
   */
  Optional<HardState> updateHardState(boolean writesEntries) {
    long commit = replica.log().commitIndex();
    if (!isVoteNew() && !(writesEntries && commit > hardState.commit())) {
      return Optional.empty();
    }
    hardState = new HardState(replica.term(), replica.vote(), commit);
    return Optional.of(hardState);
  }

  private boolean isVoteNew() {
    return replica.term() != hardState.term() || replica.vote() != hardState.vote();
  }

  private boolean isStatusNew() {
    return replica.role().kind() != role
        || replica.term() != term
        || replica.role().leader() != leader
        || !replica.membership().equals(membership);
  }
}
