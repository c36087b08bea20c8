package io.flotilla.shardkv.cut;

import io.flotilla.internal.v1.CutObstacle;
import io.flotilla.internal.v1.CutObstacle.Cause;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Why an attempt has failed.
 *
 * @param text one line for the caller, which names the group
 */
public record CutFailure(Cause cause, String text) {
  static final CutFailure NO_TIME =
      new CutFailure(Cause.NO_ANSWER, "the coordinator has not read the clocks of its group yet");

  private static final int NAMED_MAX = 8;

  static CutFailure of(int gid, Cause cause) {
    return new CutFailure(cause, "group " + gid + " " + predicate(cause));
  }

  /**
   * Names several groups, because a node answers for all of its groups when the last is ready.
   *
   * @param silent those of their nodes that have not answered
   */
  static CutFailure withoutLeader(List<Integer> gids, List<Integer> silent) {
    String groups = named("group", gids) + (gids.size() == 1 ? " has" : " have");
    String nodes =
        silent.isEmpty() ? "" : "; the coordinator gets no response from " + named("node", silent);
    return new CutFailure(Cause.NO_LEADER, groups + " no reachable leader" + nodes);
  }

  private static String named(String noun, List<Integer> ids) {
    String first =
        ids.stream().limit(NAMED_MAX).map(String::valueOf).collect(Collectors.joining(", "));
    String more = ids.size() > NAMED_MAX ? " and " + (ids.size() - NAMED_MAX) + " more" : "";
    return noun + (ids.size() == 1 ? " " : "s ") + first + more;
  }

  /** An obstacle that the group's leader on {@code node} has reported. */
  static CutFailure of(CutObstacle reported, int node) {
    return of(reported.getGid(), reported.getCause()).on(node);
  }

  CutFailure on(int node) {
    return new CutFailure(cause, text + " (node " + node + ")");
  }

  /** Whether a longer pause might have helped. */
  boolean isLate() {
    return cause == Cause.SLOW || cause == Cause.DECIDING || cause == Cause.CHANGED;
  }

  private static String predicate(Cause cause) {
    return switch (cause) {
      case NO_LEADER -> "has no reachable leader";
      case NO_QUORUM -> "has a leader that cannot reach a majority";
      case NO_ANSWER -> "did not respond in time";
      case MOVING -> "has a shard in the last step of a move";
      case DECIDING -> "has a transaction that other groups have not applied yet";
      case SLOW -> "did not finish its pending work in time";
      case CHANGED -> "changed while the other groups were read";
      case RESTING -> "serves its writers after the pause for the last cut";
      case MIXED -> "says that a restore or a mirror has written only a part of its changes";
      case UNRECOGNIZED -> "is not ready";
    };
  }
}
