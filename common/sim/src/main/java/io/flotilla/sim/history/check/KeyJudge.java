package io.flotilla.sim.history.check;

import java.util.List;

/** Checks one key with the cheapest algorithm that decides it exactly. */
final class KeyJudge {
  private final KeyHistory history;
  private final CheckBudget budget;

  KeyJudge(KeyHistory history, CheckBudget budget) {
    this.history = history;
    this.budget = budget;
  }

  /** Judges {@code ops}, which are the key's judged operations or some of them. */
  Decision decide(List<KeyOp> ops) {
    return AppendOrder.decide(history, ops)
        .or(() -> ValueChains.decide(history, ops, budget))
        .orElseGet(() -> GeneralJobs.decide(history, ops, budget));
  }
}
