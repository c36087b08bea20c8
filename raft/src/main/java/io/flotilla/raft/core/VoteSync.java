package io.flotilla.raft.core;

/**
 * Keeps a replica from starting the next election while the present one only waits for disks.
 *
 * <p>An election takes two fsyncs in a row: the candidate's vote, then each voter's. A pre-vote
 * takes none. If the two fsyncs take longer than the election timeout, every election would be
 * overtaken by the next, and the group would never have a leader.
 */
final class VoteSync {
  private final ReplicaClock clock;
  private final long electionNanos;
  private boolean isReported;
  private boolean isPending;
  private long sinceNanos;
  private long graceNanos;
  private long askedNanos;

  VoteSync(ReplicaClock clock, CoreConfig config) {
    this.clock = clock;
    this.electionNanos = config.electionMaxNanos();
  }

  /** See {@link RaftCore#expectVoteReports}. */
  void expectReports() {
    isReported = true;
  }

  /** This replica has voted, for itself or another one. */
  void begin() {
    isPending = isReported;
    sinceNanos = clock.nowNanos();
  }

  /** The vote is on disk and has been sent. */
  void sent() {
    if (isPending) {
      isPending = false;
      long tookNanos = clock.nowNanos() - sinceNanos;
      // The limit grows from vote to vote: a disk that stalled once must not cause a long wait.
      graceNanos = 2 * Math.min(tookNanos, graceNanos + electionNanos);
      sinceNanos = clock.nowNanos();
      askedNanos = sinceNanos;
    }
  }

  /**
   * Whether a waiting candidate must ask again, which is true once for each election timeout.
   * Otherwise a lost request or answer would leave the group without a leader for the whole wait.
   */
  boolean takeRepeat() {
    if (isPending || clock.nowNanos() - askedNanos < electionNanos) {
      return false;
    }
    askedNanos = clock.nowNanos();
    return true;
  }

  /** The election is over, and the vote may never be sent. */
  void cancel() {
    isPending = false;
  }

  /** Whether this replica's vote waits for its disk. */
  boolean isPending() {
    return isPending;
  }

  /** Whether it is too early for the answers of voters whose disks are as slow as this one. */
  boolean isTooEarlyForAnswers() {
    return isPending || clock.nowNanos() - sinceNanos < graceNanos;
  }
}
