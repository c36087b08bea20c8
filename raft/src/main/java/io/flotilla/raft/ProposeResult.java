package io.flotilla.raft;

/**
 * The result of a proposal.
 *
 * @param <R> the state machine's result type
 */
public sealed interface ProposeResult<R> {
  /** Committed and applied here. */
  record Applied<R>(LogPosition position, R result) implements ProposeResult<R> {}

  /**
   * Not proposed: this replica is not the leader, or is transferring leadership.
   *
   * @param leader node id of the leader or the transfer's target; 0 if unknown
   */
  record NotLeader<R>(int leader) implements ProposeResult<R> {}

  /** Not proposed: the apply backlog is full. */
  record Busy<R>() implements ProposeResult<R> {}

  /** Proposed, then leadership was lost before it was seen applied: it may or may not commit. */
  record Unknown<R>() implements ProposeResult<R> {}
}
