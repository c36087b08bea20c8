package io.flotilla.shardkv.move;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.MoveSizes;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.PieceCursor;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import java.util.OptionalLong;

/**
 * Chooses the source leader's next step in a shard export. Pure.
 *
 * <p>It freezes the shard only when the destination holds every row, the last changes fit a few
 * pieces, and the pause is expected to be short. The allowed pause grows with each refusal, so a
 * shard also moves in a slow cluster, or when it changes as fast as it is sent.
 */
final class CopyPlan {
  /** Freeze, last piece, commit of the controller, activation: a quorum each. */
  private static final int PAUSE_ROUND_TRIPS = 4;

  private static final long BUDGET_NANOS = 50_000_000;

  /** A pause of this many usual round trips is accepted: waiting would not shorten it. */
  private static final int BUDGET_ROUND_TRIPS = 6;

  /** The allowed pause doubles after this many refusals. */
  private static final int REFUSALS_PER_DOUBLING = 8;

  /** Half an hour, so that the slowest destination gets its shard in the end. */
  private static final int DOUBLINGS_MAX = 15;

  /** So many pieces of changes may follow the first after the freeze. */
  private static final int LAST_PIECES = 4;

  /** A trim is worth a log entry once the changed keys fill this fraction of their bound. */
  private static final int TRIM_PART = 16;

  /** Pieces shrink by this factor while clients send requests. */
  private static final int GENTLE_PART = 4;

  /** A rest lasts this many round trips. */
  private static final int RESTS = 12;

  /** A round trip and its rest take at most this long, so that load cannot starve a copy. */
  static final long SHARE_NANOS = 20_000_000;

  /** Pieces grow with round trips above this. Calls then wait so long that a piece adds little. */
  private static final long SLOW_TRIP_NANOS = 10_000_000;

  /** Writes that fill more than this part of a piece meanwhile would outrun such a copy. */
  private static final int OUTRUN_PART = 16;

  private CopyPlan() {}

  /**
   * How to go on copying.
   *
   * @param bytes how much to send at once
   * @param restNanos how long to rest first
   */
  record Stride(int bytes, long restNanos) {}

  /** What to do. */
  enum Next {
    /** Send the piece. */
    SEND,
    /** Freeze the shard. */
    FREEZE,
    /** Nothing now; ask again later. */
    WAIT
  }

  /**
   * What to do with the piece that comes next.
   *
   * @param tripNanos how long the destination took for the last one
   * @param usualNanos how long pieces from this node have taken lately
   * @param refusals how often the pause would have been too long
   */
  static Next next(
      ShardState state, KvCommand.Piece piece, long tripNanos, long usualNanos, int refusals) {
    boolean isMore = !piece.from().equals(piece.to());
    if (state.phase() == Phase.EXPORTING
        && isNearEnd(state, piece)
        && pauseNanos(state, piece, tripNanos) <= budgetNanos(usualNanos, refusals)) {
      return Next.FREEZE;
    }
    return isMore ? Next.SEND : Next.WAIT;
  }

  /** Whether the destination holds every row, and few changes are missing. */
  static boolean isNearEnd(ShardState state, KvCommand.Piece piece) {
    return isCatchingUp(piece) && piecesAfter(state, piece) <= LAST_PIECES;
  }

  private static boolean isCatchingUp(KvCommand.Piece piece) {
    return at(piece.from()).stage() == PieceCursor.Stage.CHANGES;
  }

  /** How many more pieces the changes so far need, if all are like {@code piece}. */
  private static long piecesAfter(ShardState state, KvCommand.Piece piece) {
    long changes = state.tally().counter() - at(piece.to()).counter();
    long inOne = Math.max(1, piece.rows().size());
    return (changes + inOne - 1) / inOne;
  }

  /**
   * How long calls would be parked if {@code piece} were the first after the freeze. The pieces of
   * sessions do not count, because waiting would not make them fewer.
   */
  private static long pauseNanos(ShardState state, KvCommand.Piece piece, long tripNanos) {
    return tripNanos * (PAUSE_ROUND_TRIPS + piecesAfter(state, piece));
  }

  /**
   * The size of the next piece and the rest before it. While clients send requests, pieces are
   * small and have rests between them, so few operations wait behind one. There are no rests once
   * the shard is frozen, all rows are copied, or many copied rows have changed: writes must not
   * outrun the copy.
   */
  static Stride stride(
      ShardState state, PieceCursor reached, MoveSizes sizes, long tripNanos, boolean hasClients) {
    boolean canWait =
        state.phase() == Phase.EXPORTING
            && reached.stage() == PieceCursor.Stage.ROWS
            && changedBytes(state, reached) < sizes.pieceBytes() / OUTRUN_PART;
    return hasClients && canWait ? share(sizes, tripNanos) : new Stride(sizes.pieceBytes(), 0);
  }

  /**
   * Whether the next piece may wait for the copy rate. The end of a move must not, because it
   * pauses the shard. Nor may the changed keys overflow meanwhile, which would abort the move.
   */
  static boolean mayBeLimited(ShardState state, PieceCursor reached, MoveSizes sizes) {
    return state.phase() == Phase.EXPORTING
        && reached.stage() == PieceCursor.Stage.ROWS
        && state.transit().changes().bytes() < sizes.changeBytes() / 2;
  }

  static boolean hasNewRows(KvCommand.Piece piece) {
    return !at(piece.from()).after().equals(at(piece.to()).after());
  }

  /** The piece's rows, or the changes that it passes if those are more. */
  static long work(KvCommand.Piece piece) {
    PieceCursor from = at(piece.from());
    return Math.max(
        piece.rows().size(), from.isStart() ? 0 : at(piece.to()).counter() - from.counter());
  }

  /** Load makes round trips longer. The copy then rests less, and sends more at once. */
  private static Stride share(MoveSizes sizes, long tripNanos) {
    int small = sizes.pieceBytes() / GENTLE_PART;
    long bytes = Math.max(small, small * tripNanos / SLOW_TRIP_NANOS);
    long restNanos = Math.min(RESTS * tripNanos, SHARE_NANOS - tripNanos);
    return new Stride((int) Math.min(sizes.pieceBytes(), bytes), Math.max(0, restNanos));
  }

  /** About how much has changed since {@code reached}, if all rows are of one size. */
  private static long changedBytes(ShardState state, PieceCursor reached) {
    long since = Math.max(reached.counter(), state.transit().changes().trimmed());
    ShardState.Tally tally = state.tally();
    return (tally.counter() - since) * tally.bytes() / Math.max(1, tally.rows());
  }

  /**
   * Up to which change the source may forget; empty while that is not worth an entry.
   *
   * @param isAwaited whether writes wait for room in the change log
   */
  static OptionalLong trim(
      ShardState state, PieceCursor reached, MoveSizes sizes, boolean isAwaited) {
    ShardState.Changes changes = state.transit().changes();
    boolean isWorthIt =
        state.phase() == Phase.EXPORTING
            && (isAwaited || changes.bytes() >= sizes.changeBytes() / TRIM_PART)
            && reached.counter() > changes.trimmed();
    return isWorthIt ? OptionalLong.of(reached.counter()) : OptionalLong.empty();
  }

  private static long budgetNanos(long usualNanos, int refusals) {
    return Math.max(BUDGET_NANOS, BUDGET_ROUND_TRIPS * usualNanos)
        << Math.min(refusals / REFUSALS_PER_DOUBLING, DOUBLINGS_MAX);
  }

  private static PieceCursor at(ByteString cursor) {
    return PieceCursor.decode(cursor).orElseThrow();
  }
}
