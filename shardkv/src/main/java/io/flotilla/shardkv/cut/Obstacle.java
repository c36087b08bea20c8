package io.flotilla.shardkv.cut;

import io.flotilla.internal.v1.CutObstacle;
import io.flotilla.internal.v1.CutObstacle.Cause;

/**
 * Why an attempt has failed.
 *
 * @param text one line for the caller, which names the group
 */
public record Obstacle(Cause cause, String text) {
  static Obstacle of(int gid, Cause cause) {
    return new Obstacle(cause, "group " + gid + " " + predicate(cause));
  }

  /** An obstacle that the group's leader on {@code node} has reported. */
  static Obstacle of(CutObstacle reported, int node) {
    return of(reported.getGid(), reported.getCause()).on(node);
  }

  Obstacle on(int node) {
    return new Obstacle(cause, text + " (node " + node + ")");
  }

  /** Whether a longer pause might have helped. */
  boolean isLate() {
    return cause == Cause.SLOW || cause == Cause.DECIDING || cause == Cause.CHANGED;
  }

  private static String predicate(Cause cause) {
    return switch (cause) {
      case NO_LEADER -> "has no leader that answers";
      case NO_QUORUM -> "has a leader that cannot reach a majority";
      case NO_ANSWER -> "did not answer in time";
      case MOVING -> "has a shard in the last step of a move";
      case DECIDING -> "has a transaction that other groups have not applied yet";
      case SLOW -> "did not finish its pending work in time";
      case CHANGED -> "changed while the other groups were looked at";
      case RESTING -> "serves its writers after the pause for the last cut";
      case UNRECOGNIZED -> "is not ready";
    };
  }
}
