package io.flotilla.raft.replica;

import io.flotilla.raft.RaftConfig;
import java.util.function.LongSupplier;

/**
 * The time in which a leader may serve reads without a quorum round (thesis 6.4.1).
 *
 * <p>A quorum round adds a network round trip to every read. With leases, a voter that hears from
 * the leader promises to elect no other one for a while. As long as a quorum is bound by that
 * promise, nothing can commit elsewhere, and the leader may read alone. Ordinary read rounds renew
 * the lease, and a read starts such a round when half of the lease is over.
 *
 * <p><b>Invariant:</b> the lease ends before the promise of any voter that confirmed it.
 *
 * <p>So the lease counts from the start of its round, and not from the responses. Suppose that the
 * voters promise one second, and their responses take 900 ms. A lease that began with the responses
 * would last until 1.9 s, while another leader could accept writes from 1 s on. Three more rules
 * follow from the invariant:
 *
 * <ul>
 *   <li>The lease uses the machine's monotonic clock. Counting ticks would not work, because a
 *       paused process misses them, and would wake up with a lease that seems fresh.
 *   <li>It is no longer than the shortest promise in its round allows. The nodes' settings may
 *       differ, as during a rolling restart.
 *   <li>It holds only for its <i>basis</i>, which changes with the term, the membership and each
 *       leadership transfer. The old promises bind neither a new quorum nor a transfer.
 * </ul>
 *
 * <p>Owned by the loop.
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
