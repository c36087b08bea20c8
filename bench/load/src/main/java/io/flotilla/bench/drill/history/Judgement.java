package io.flotilla.bench.drill.history;

import io.flotilla.sim.history.check.Outcome;
import io.flotilla.sim.history.check.Timeline;
import io.flotilla.sim.history.check.Verdict;
import java.util.Optional;

/**
 * The result of checking a history.
 *
 * @param kind the verdict
 * @param text its explanation, one or more lines
 * @param violationTime where on the timeline the explained violation showed
 */
public record Judgement(Kind kind, String text, Optional<ViolationTime> violationTime) {
  public Judgement(Kind kind, String text) {
    this(kind, text, Optional.empty());
  }

  /**
   * When a violation showed. Its cause may be earlier.
   *
   * @param atSeconds since the first operation
   * @param step the number of the last step that had begun; 0 before the first
   */
  public record ViolationTime(String key, double atSeconds, int step) {}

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
    Timeline timeline = verdict.timeline();
    return new Judgement(
        kind,
        verdict.textOnTimeline(),
        verdict
            .violation()
            .map(found ->
                new ViolationTime(
                    found.key(),
                    timeline.seconds(found.seenNanos()),
                    timeline.step(found.seenNanos()))));
  }
}
