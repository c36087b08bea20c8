package io.flotilla.raft.core;

/**
 * Tracks whether a removed peer knows of its removal. Until then it still gets the log, for a
 * bounded time, because otherwise it would campaign.
 */
final class RemovedPeer {
  private static final long STAYS = 0;

  private long leavesAt = STAYS;
  private long byNanos;
  private boolean knows;

  /**
   * The membership at {@code index} removes the peer.
   *
   * @param deadlineNanos when to drop the peer even if it has not learnt of this
   */
  void begin(long index, long deadlineNanos) {
    if (!hasBegun()) {
      leavesAt = index;
      byNanos = deadlineNanos;
    }
  }

  boolean hasBegun() {
    return leavesAt != STAYS;
  }

  /** Records a commit index sent to the peer. */
  void told(long commit) {
    knows |= hasBegun() && commit >= leavesAt;
  }

  /** Whether the peer can be dropped. */
  boolean isOver(long nowNanos) {
    return hasBegun() && (knows || nowNanos - byNanos >= 0);
  }
}
