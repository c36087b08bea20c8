package io.flotilla.raft.host;

/** What a node knows of its link to one peer. Pure; time is counted in rounds of pings. */
final class LinkHealth {
  /** Rounds without an answer after which the link counts as down. */
  static final int DOWN_ROUNDS = 6;

  /** Rounds without an answer after which a connection that has worked is replaced. */
  private static final int SILENT_ROUNDS = 4;

  /**
   * The same for a new connection. An answer also needs the peer's connection, which may be slow to
   * open. With a short limit the two nodes would take turns in closing theirs.
   */
  private static final int NEW_CONNECTION_ROUNDS = 32;

  private boolean isConfirmed;
  private long unanswered;
  private long unheard = DOWN_ROUNDS;
  private long sinceFailure = DOWN_ROUNDS;
  private int untilReconnect = NEW_CONNECTION_ROUNDS;

  void heard() {
    unheard = 0;
  }

  /** The link works in both directions. */
  void answered() {
    isConfirmed = true;
    unanswered = 0;
    untilReconnect = SILENT_ROUNDS;
  }

  /** The connection broke, or could not be opened. */
  void failed() {
    sinceFailure = 0;
    untilReconnect = NEW_CONNECTION_ROUNDS;
  }

  /** Counts a round; returns whether the connection should be replaced. */
  boolean nextRound() {
    unanswered++;
    unheard++;
    sinceFailure++;
    if (--untilReconnect > 0) {
      return false;
    }
    untilReconnect = NEW_CONNECTION_ROUNDS;
    return true;
  }

  /** Whether a ping was answered since the last round. */
  boolean hasAnswered() {
    return unanswered == 0;
  }

  /** Whether a ping was ever answered. */
  boolean isConfirmed() {
    return isConfirmed;
  }

  boolean isDown() {
    return unanswered >= DOWN_ROUNDS;
  }

  /** Why the link counts as down, for the log. */
  String symptom() {
    if (unheard < DOWN_ROUNDS / 2) {
      return "its frames arrive, but it does not respond to ours";
    }
    return sinceFailure < DOWN_ROUNDS ? "connections to it fail" : "nothing arrives from it";
  }
}
