package io.flotilla.bench.drill.history;

import io.flotilla.sim.history.check.Outcome;
import io.flotilla.sim.history.check.Verdict;

/**
 * The result of checking a history.
 *
 * @param kind the verdict
 * @param text its explanation, one or more lines
 */
public record Judgement(Kind kind, String text) {
  /** The possible verdicts. */
  public enum Kind {
    LINEARIZABLE,
    VIOLATION,
    UNDECIDED
  }

  static Judgement of(Verdict verdict) {
    Outcome outcome = verdict.outcome();
    Kind kind =
        switch (outcome) {
          case LINEARIZABLE -> Kind.LINEARIZABLE;
          case VIOLATION -> Kind.VIOLATION;
          case UNDECIDED -> Kind.UNDECIDED;
        };
    return new Judgement(kind, verdict.text());
  }
}
