package io.flotilla.bench.drill;

import io.flotilla.v1.MoveMessage;
import io.flotilla.v1.MovesResponse;
import io.flotilla.v1.ReplacementMessage;
import java.util.Locale;
import java.util.Optional;

/**
 * Measures how long the moves of a cluster have made no progress. A busy cluster is slow but
 * progresses, so waits end on a stall and not on total time. One thread.
 *
 * <p>Progress means that the number of moving shards and replicas has changed, or that the copied
 * bytes have reached a new maximum. A copy that keeps failing and restarting makes no progress.
 */
public final class StallDetector {
  private MovesResponse last = MovesResponse.getDefaultInstance();
  private long left;
  private long mostBytes;
  private long progressNanos;

  /** Counts from {@code nowNanos} on. */
  public StallDetector(long nowNanos) {
    this.progressNanos = nowNanos;
  }

  /** Records the controller's current list of moves. */
  public void saw(MovesResponse moves, long nowNanos) {
    last = moves;
    long bytes = moves.getMovesList().stream().mapToLong(MoveMessage::getBytes).sum();
    long leftNow = count();
    if (leftNow != left || bytes > mostBytes) {
      left = leftNow;
      mostBytes = bytes;
      progressNanos = nowNanos;
    }
  }

  /** The time since the last progress. */
  public long nanos(long nowNanos) {
    return nowNanos - progressNanos;
  }

  /** Describes the moves that were last seen running. */
  public String text() {
    String others = count() > 1 ? ", and " + (count() - 1) + " more" : "";
    return first().map(move -> move + others).orElse("no move is running");
  }

  /** Counts an aborting move and its successor as one. */
  private long count() {
    return last.getMovesList().stream().mapToInt(MoveMessage::getShard).distinct().count()
        + last.getReplacementsCount();
  }

  private Optional<String> first() {
    return last.getMovesList().stream()
        .findFirst()
        .map(StallDetector::text)
        .or(() -> last.getReplacementsList().stream().findFirst().map(StallDetector::text));
  }

  private static String text(MoveMessage move) {
    return String.format(
        Locale.ROOT,
        "shard %d moving from group %d to group %d is in %s with %d rows%s",
        move.getShard(),
        move.getFrom(),
        move.getTo(),
        move.getPhase(),
        move.getRows(),
        because(move.getReason()) + because(move.getWaiting()));
  }

  private static String text(ReplacementMessage replica) {
    return String.format(
        Locale.ROOT,
        "the replica of group %d moving from node %d to node %d is in %s%s",
        replica.getGid(),
        replica.getFrom(),
        replica.getTo(),
        replica.getPhase(),
        because(replica.getReason()) + because(replica.getWaiting()));
  }

  private static String because(String reason) {
    return reason.isEmpty() ? "" : ": " + reason;
  }
}
