package io.flotilla.raft.replica;

import io.flotilla.raft.RaftConfig;
import java.util.function.LongSupplier;

/**
 * The time in which a leader may serve reads without a quorum round (thesis 6.4.1). Voters that
 * confirmed it elect no other leader for a while, so nothing can commit elsewhere. Owned by the
 * loop.
 *
 * <p>Ordinary read rounds renew the lease, and so do reads shortly before it expires. It uses the
 * machine's clock, because a paused process misses ticks.
 *
 * <p>The nodes may have different settings, as during a rolling restart. So each lease is only as
 * long as all replicas that have answered its round allow.
 */
public final class Lease {
  private static final long NO_ROUND = 0;

  private final long lengthNanosMax;
  private final LongSupplier clock;
  private long round = NO_ROUND;
  private long roundBasis;
  private long roundNanos;
  private long roundLengthNanos;
  private long basis;
  private long beganNanos;
  private long lengthNanos;
  private boolean isRenewed;

  /**
   * A lease that is not held yet.
   *
   * @param lengthNanosMax 0 if there are to be no leases
   * @param clock monotonic nanoseconds
   */
  public Lease(long lengthNanosMax, LongSupplier clock) {
    this.lengthNanosMax = lengthNanosMax;
    this.clock = clock;
  }

  /** Records the start of a round; if it is confirmed, the lease counts from now. */
  void asking(long readId, long onBasis) {
    if (lengthNanosMax > 0 && (round == NO_ROUND || roundBasis != onBasis)) {
      round = readId;
      roundBasis = onBasis;
      roundLengthNanos = lengthNanosMax;
      // SAFETY lease-begins-with-question: voters may receive the request immediately
      roundNanos = clock.getAsLong();
    }
  }

  /** A replica has answered a heartbeat, in a frame that names this promise. */
  void answered(long promiseNanos) {
    // SAFETY lease-within-each-promise: a voter that promises less elects another leader sooner
    roundLengthNanos = Math.min(roundLengthNanos, RaftConfig.leaseNanosWithin(promiseNanos));
  }

  /** A quorum has confirmed the round {@code readId}, and with it every earlier one. */
  void granted(long readId) {
    if (round != NO_ROUND && readId >= round) {
      basis = roundBasis;
      beganNanos = roundNanos;
      lengthNanos = roundLengthNanos;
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
