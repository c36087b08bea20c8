package io.flotilla.raft;

import java.util.List;

/** How a change of a group's membership ended. */
public sealed interface ChangeResult {
  /**
   * The membership is committed and no longer joint. It differs from the requested one if a later
   * {@linkplain Membership#decision decision} has superseded the request.
   */
  record Done(Membership membership) implements ChangeResult {}

  /**
   * Not started: this replica is not the leader.
   *
   * @param leader node id of the leader, 0 if unknown
   */
  record NotLeader(int leader) implements ChangeResult {}

  /**
   * Not started: another change or a transfer is running, or the term has committed nothing yet.
   */
  record Busy(String why) implements ChangeResult {}

  /** Not started: the membership is invalid. */
  record Invalid(String why) implements ChangeResult {}

  /**
   * Aborted before the voters changed: these new voters did not catch up. They stay learners, so a
   * retry continues where this change stopped. If voters were only to be removed, these are the
   * remaining ones that lag, or none if a later decision has ended the wait.
   */
  record NotCaughtUp(List<Integer> nodes) implements ChangeResult {
    public NotCaughtUp {
      nodes = List.copyOf(nodes);
    }
  }

  /**
   * Leadership was lost. The change may stop at any step; the next leader completes a joint
   * membership. It is always safe to request the same membership again.
   */
  record Unknown() implements ChangeResult {}
}
