package io.flotilla.raft.core;

import io.flotilla.raft.LogPosition;

/** The immediate outcome of a proposal. */
public sealed interface ProposeOutcome {
  /** Appended to the leader's log; it commits if an entry with this term and index does. */
  record Accepted(LogPosition position) implements ProposeOutcome {}

  /**
   * This replica is not the leader, or is transferring leadership.
   *
   * @param leader node id of the leader or the transfer's target; 0 if unknown
   */
  record NotLeader(int leader) implements ProposeOutcome {}

  /** The apply backlog is full. */
  record Busy() implements ProposeOutcome {}
}
