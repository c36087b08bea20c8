package io.flotilla.raft.host;

/**
 * What a node knows of the client port of one peer. Raft does not use that port, but forwarded
 * requests, moves, backups and the controller do. Pure; time is counted in rounds of pings.
 *
 * <p>Only rounds in which the peer has answered a ping count, so a node that is down or paused has
 * no closed port.
 */
final class PortHealth {
  private static final long PAUSE_NANOS = 6_000_000_000L;

  /** A port that has not answered for so long is closed. A congested link answers earlier. */
  static final long SILENCE_NANOS = 12_000_000_000L;

  /** Long election timeouts must leave room for a lost call. */
  private static final int SILENT_ROUNDS_MIN = 4;

  private final long pauseRounds;
  private final long silentRoundsMax;
  private long silentRounds;

  PortHealth(long roundNanos) {
    this.pauseRounds = PAUSE_NANOS / roundNanos;
    this.silentRoundsMax = Math.max(SILENT_ROUNDS_MIN, SILENCE_NANOS / roundNanos);
  }

  void answered() {
    silentRounds = 0;
  }

  /** Counts a round in which the link has worked; returns whether to call the port. */
  boolean nextRound() {
    return ++silentRounds >= pauseRounds;
  }

  boolean isClosed() {
    return silentRounds > silentRoundsMax;
  }
}
