package io.flotilla.raft.rollback;

import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.core.message.Message;
import io.flotilla.raft.core.message.Message.AppendEntries;
import io.flotilla.raft.core.message.Message.Heartbeat;
import io.flotilla.raft.core.message.Message.Quiesce;

/** What a leader's message proves about lost entries. It needs no stamps. Pure. */
final class LeaderEvidence {
  private LeaderEvidence() {}

  /**
   * Whether the follower lacks entries that it has acknowledged: a heartbeat commits no others. A
   * replica that heals damage enters a later term first, so it is never accused.
   */
  static boolean followerLostEntries(GroupStatus follower, Message message) {
    long acknowledged = 0;
    if (message instanceof Heartbeat heartbeat) {
      acknowledged = heartbeat.commit();
    } else if (message instanceof Quiesce offer) {
      acknowledged = offer.commit();
    }
    return message.term() >= follower.term() && acknowledged > follower.last().index();
  }

  /** Whether the leader has replaced entries that the follower has applied. */
  static boolean leaderLostEntries(GroupStatus follower, Message message) {
    if (!(message instanceof AppendEntries append) || append.term() < follower.term()) {
      return false;
    }
    LogPosition applied = follower.applied();
    long overlap = Math.min(applied.index(), append.lastIndex()) - append.previous().index();
    if (overlap < 0) {
      return false;
    }
    long term =
        overlap == 0 ? append.previous().term() : append.entries().get((int) overlap - 1).term();
    return term > applied.term();
  }
}
