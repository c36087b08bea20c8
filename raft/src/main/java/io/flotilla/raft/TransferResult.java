package io.flotilla.raft;

/** How a transfer of leadership ended. */
public sealed interface TransferResult {
  /** Another replica is now the leader, usually the target; or the target already was. */
  record Done(int leader) implements TransferResult {}

  /**
   * Not started: this replica is not the leader.
   *
   * @param leader node id of the leader, 0 if unknown
   */
  record NotLeader(int leader) implements TransferResult {}

  /** Not started: another transfer or a membership change is running. */
  record Busy(String why) implements TransferResult {}

  /** Not started: the target cannot lead this group. */
  record Invalid(String why) implements TransferResult {}

  /** Deadline exceeded: the target did not catch up or did not respond. */
  record TimedOut() implements TransferResult {}

  /** Leadership was lost, and no new leader became known in time. */
  record Unknown() implements TransferResult {}
}
