package io.flotilla.bench.drill.history;

import java.util.Optional;

/**
 * How a step of a drill has ended.
 *
 * @param failure the reason, if it has failed; the drill then fails too
 * @param output what its command has printed
 */
public record StepOutcome(Optional<String> failure, String output) {
  public static final StepOutcome DONE = new StepOutcome(Optional.empty(), "");
}
