package io.flotilla.bench.simulation.judge;

import java.util.List;

/** Assembles all judges. */
public final class Judges {
  private Judges() {}

  /**
   * The judges of a run, in calling order.
   *
   * @param truth the committed state; it comes first in the list, because other judges read it
   * @param crossed called when a retry is answered by the group that its shard has moved to
   */
  public static List<Judge> of(Truth truth, Runnable crossed) {
    for (Truth.Listener listener : moves(truth)) {
      truth.listen(listener);
    }
    return List.of(truth, new LivingGroups(truth::isGone, consensus()), new OneAnswer(crossed));
  }

  /**
   * Adds the judge that reads replicas' rows, and therefore their disks. Use it only in runs
   * without injected read errors, which would hit the judge.
   */
  public static void readRows(Truth truth) {
    truth.listen(new ExactCopy());
  }

  private static List<Judge> consensus() {
    return List.of(
        new ElectionSafety(),
        new OneVote(),
        new PromisesKept(),
        new MessageTerm(),
        new Monotonicity(),
        new Logs(
            List.of(
                new LogMatching(),
                new LeaderAppendOnly(),
                new LeaderCompleteness(),
                new SnapshotBehindCommit(),
                new MembershipInForce(),
                new OverlappingQuorums())),
        new StateMachineSafety());
  }

  private static List<Truth.Listener> moves(Truth truth) {
    return List.of(
        new OneOwner(truth),
        new DecidedOwner(truth),
        new FencesGrow(),
        new FrozenUnchanged(),
        new ReadyMatchesSource(truth, id -> truth.controller().flatMap(state -> state.move(id))),
        new CompleteCopy(),
        new OneEnd(),
        new MoveCanFinish(truth),
        new NothingLeft(),
        new OtherShardsServe(truth),
        new SessionsStayExpired(),
        new CountersGrow());
  }
}
