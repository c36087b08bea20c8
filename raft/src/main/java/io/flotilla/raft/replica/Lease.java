package io.flotilla.raft.replica;

import java.util.function.LongSupplier;

/**
 * The time in which a leader may serve reads without a quorum round (thesis 6.4.1). Voters that
 * confirmed it elect no other leader for a while, so nothing can commit elsewhere. Owned by the
 * loop.
 *
 * <p>Ordinary read rounds renew the lease, and so do reads shortly before it expires. It uses the
 * machine's clock, because a paused process misses ticks.
 */
public final class Lease {
  private static final long NO_ROUND = 0;

  private final long lengthNanos;
  private final LongSupplier clock;
  private long round = NO_ROUND;
  private long roundBasis;
  private long roundNanos;
  private long basis;
  private long beganNanos;
  private boolean isRenewed;

  /**
   * A lease that is not held yet.
   *
   * @param lengthNanos 0 if there are to be no leases
   * @param clock monotonic nanoseconds
   */
  public Lease(long lengthNanos, LongSupplier clock) {
    this.lengthNanos = lengthNanos;
    this.clock = clock;
  }

  /** Records the start of a round; if it is confirmed, the lease counts from now. */
  void asking(long readId, long onBasis) {
    if (lengthNanos > 0 && (round == NO_ROUND || roundBasis != onBasis)) {
      round = readId;
      roundBasis = onBasis;
      // SAFETY lease-begins-with-question: voters may receive the request immediately
      roundNanos = clock.getAsLong();
    }
  }

  /** A quorum has confirmed the round {@code readId}, and with it every earlier one. */
  void granted(long readId) {
    if (round != NO_ROUND && readId >= round) {
      basis = roundBasis;
      beganNanos = roundNanos;
      round = NO_ROUND;
      isRenewed = false;
    }
  }

  /**
   * Whether no other leader can have been elected by now.
   *
   * @param presentBasis see {@code RaftCore.leaseBasis}
   */
  boolean holds(long presentBasis) {
    // SAFETY lease-of-this-basis: another quorum, or a transfer, is not bound by it
    return presentBasis != 0 && presentBasis == basis && ageNanos() < lengthNanos;
  }

  /** Returns true once when the lease should be renewed, early enough that reads never wait. */
  boolean mustRenew() {
    if (isRenewed || ageNanos() < lengthNanos / 2) {
      return false;
    }
    isRenewed = true;
    return true;
  }

  private long ageNanos() {
    return clock.getAsLong() - beganNanos;
  }
}
