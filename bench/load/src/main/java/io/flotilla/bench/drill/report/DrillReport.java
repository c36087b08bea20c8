package io.flotilla.bench.drill.report;

import io.flotilla.bench.drill.history.Judgement;
import io.flotilla.v1.MoveMessage;
import java.util.List;
import java.util.SortedMap;

/**
 * The result of one drill. Immutable.
 *
 * @param drill its name
 * @param seed the seed of its random choices
 * @param clients the number of clients
 * @param judgement the verdict on linearizability
 * @param seen the clients' view
 * @param audit lost and duplicated writes
 * @param moves the shard moves
 * @param refusals why operations ended without an acknowledgement
 * @param problems descriptions of other failed checks
 * @param notes results that only this drill has
 */
public record DrillReport(
    String drill,
    long seed,
    int clients,
    Judgement judgement,
    Analysis seen,
    WriteAudit audit,
    List<MoveMessage> moves,
    SortedMap<String, Long> refusals,
    List<String> problems,
    List<String> notes) {
  public DrillReport {
    moves = List.copyOf(moves);
    problems = List.copyOf(problems);
    notes = List.copyOf(notes);
  }

  /** Whether all checks passed: linearizable, exactly once, nothing lost, every shard owned. */
  public boolean held() {
    return judgement.kind() == Judgement.Kind.LINEARIZABLE
        && audit.lost() == 0
        && audit.duplicated() == 0
        && audit.unread() == 0
        && problems.isEmpty();
  }

  /** Whether nothing was found to be wrong, but not everything could be decided. */
  public boolean isUndecided() {
    return judgement.kind() == Judgement.Kind.UNDECIDED
        && audit.lost() == 0
        && audit.duplicated() == 0
        && problems.isEmpty();
  }

  /** One word: linearizable, violation, undecided, or failed if it is something else. */
  public String verdict() {
    return switch (judgement.kind()) {
      case VIOLATION -> "violation";
      case UNDECIDED -> isUndecided() ? "undecided" : "failed";
      case LINEARIZABLE -> held() ? "linearizable" : "failed";
    };
  }
}
