package io.flotilla.shardctrler.move;

import io.flotilla.shardctrler.command.MoveStats;

/**
 * The progress of a copy, for display only. Immutable.
 *
 * @param come what the target has received
 * @param totalBytes the source's size at the start; 0 if unknown
 * @param elapsedNanos time since this leader first saw the move
 * @param awaitsComparison whether the source cannot get its replicas compared
 */
public record MoveProgress(
    MoveStats come, long totalBytes, long elapsedNanos, boolean awaitsComparison) {
  private static final double SECOND_NANOS = 1e9;

  /** The average rate so far. */
  public long bytesPerSecond() {
    return elapsedNanos <= 0 ? 0 : (long) (come.bytes() / (elapsedNanos / SECOND_NANOS));
  }

  /** The remaining time at that rate; 0 if unknown. */
  public double etaSeconds() {
    long left = totalBytes - come.bytes();
    return left <= 0 || bytesPerSecond() == 0 ? 0 : (double) left / bytesPerSecond();
  }
}
