package io.flotilla.sim.plan;

import java.time.Duration;
import java.util.stream.Stream;

/**
 * One entry of a plan's steps.
 *
 * @param place the file and the line, such as {@code grow.yaml:7}
 * @param name how messages and reports call it, such as {@code drain: 4, 5}
 * @param action what it does
 * @param limit the step fails if it takes longer; a wait and a repeat ignore it
 */
public record Step(String place, String name, Action action, Duration limit) {
  public static final Duration DEFAULT_LIMIT = Duration.ofMinutes(10);

  public Stream<Step> withInnerSteps() {
    return action instanceof Action.Repeat repeat
        ? Stream.concat(Stream.of(this), repeat.steps().stream().flatMap(Step::withInnerSteps))
        : Stream.of(this);
  }
}
