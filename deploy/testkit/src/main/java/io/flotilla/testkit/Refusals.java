package io.flotilla.testkit;

import io.flotilla.client.FlotillaException;
import java.util.Optional;

/** How the fake refuses invalid arguments. */
final class Refusals {
  private Refusals() {}

  static void require(boolean isValid, String problem) {
    if (!isValid) {
      throw invalid(problem);
    }
  }

  static void requireNo(Optional<String> problem) {
    require(problem.isEmpty(), problem.orElse(""));
  }

  static FlotillaException invalid(String problem) {
    return new FlotillaException(FlotillaException.Code.INVALID_ARGUMENT, problem);
  }
}
