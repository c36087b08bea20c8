package io.flotilla.bench.drill.history;

import java.util.Optional;

/**
 * How a step of a drill has ended.
 *
 * @param failure the reason, if it has failed; the drill then fails too
 * @param output what its command has printed
 * @param isWait whether it has only let time pass
 */
public record StepOutcome(Optional<String> failure, String output, boolean isWait) {
  public static final StepOutcome DONE = new StepOutcome(Optional.empty(), "");

  /** That of a step that has acted. */
  public StepOutcome(Optional<String> failure, String output) {
    this(failure, output, false);
  }
}
