package io.flotilla.shardctrler.state;

import io.flotilla.base.check.Check;
import io.flotilla.shardctrler.command.MoveStats;

/**
 * The move of one shard. Immutable.
 *
 * @param id never reused
 * @param shard the shard that moves
 * @param from gid of the source, 0 if the shard had no owner
 * @param fromIncarnation incarnation of the source
 * @param to gid of the target
 * @param toIncarnation incarnation of the target
 * @param newEpoch the epoch of the target's ownership
 * @param phase the current phase
 * @param sourceAcked whether the source has released the shard, or serves it again
 * @param targetAcked whether the target serves the shard, or has dropped its copy
 * @param reason why it was aborted; empty otherwise
 * @param tally what it cost
 */
public record Move(
    long id,
    int shard,
    int from,
    long fromIncarnation,
    int to,
    long toIncarnation,
    long newEpoch,
    Phase phase,
    boolean sourceAcked,
    boolean targetAcked,
    String reason,
    MoveStats tally) {
  /** The phases of a move. */
  public enum Phase {
    /** The source owns the shard, and rows are being copied. */
    COPY,
    /** The target owns the shard. Acknowledgements are pending. */
    COMMITTED,
    /** The source keeps the shard. Acknowledgements are pending. */
    ABORTED,
    /** Committed, and acknowledged by both sides. */
    DONE
  }

  public Move {
    Check.that(to >= 1 && from >= 0 && from != to, "move %d from %d to %d", id, from, to);
    Check.that(newEpoch >= 1, "move %d to epoch %d", id, newEpoch);
  }

  /** Whether the shard has no owner before this move. */
  public boolean isFirstOwnership() {
    return from == 0;
  }

  /** The epoch of its current commands. After an abort it is one above the move's own. */
  public long commandEpoch() {
    return phase == Phase.ABORTED ? newEpoch + 1 : newEpoch;
  }

  /** Whether either side is {@code gid}. */
  public boolean involves(int gid) {
    return from == gid || to == gid;
  }

  boolean isAcked() {
    return sourceAcked && targetAcked;
  }

  Move committed(MoveStats more) {
    return with(Phase.COMMITTED, isFirstOwnership(), false, "", tally.merge(more));
  }

  Move aborted(String why) {
    return with(Phase.ABORTED, isFirstOwnership(), false, why, tally);
  }

  Move acked(boolean isTarget, MoveStats more) {
    return with(
        phase, sourceAcked || !isTarget, targetAcked || isTarget, reason, tally.merge(more));
  }

  /** Its groups are gone, and a group that is gone counts as having acknowledged. */
  Move bothAcked() {
    return with(phase, true, true, reason, tally);
  }

  Move finished() {
    return with(phase == Phase.COMMITTED ? Phase.DONE : phase, true, true, reason, tally);
  }

  private Move with(
      Phase next, boolean bySource, boolean byTarget, String why, MoveStats nextTally) {
    return new Move(
        id,
        shard,
        from,
        fromIncarnation,
        to,
        toIncarnation,
        newEpoch,
        next,
        bySource,
        byTarget,
        why,
        nextTally);
  }
}
