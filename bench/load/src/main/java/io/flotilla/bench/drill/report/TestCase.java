package io.flotilla.bench.drill.report;

import java.util.Optional;

/**
 * A step or a check of a drill, as a build server lists it.
 *
 * @param message why it has not passed
 * @param output what it has printed
 */
public record TestCase(String name, double seconds, Result result, String message, String output) {
  /** How it has ended. */
  public enum Result {
    PASSED,
    FAILED,
    UNDECIDED,
    SKIPPED
  }

  /** A check that has passed unless there is a failure. */
  public static TestCase of(String name, Optional<String> failure) {
    return new TestCase(
        name, 0, failure.isPresent() ? Result.FAILED : Result.PASSED, failure.orElse(""), "");
  }

  public boolean hasFailed() {
    return result == Result.FAILED;
  }
}
