package io.flotilla.bench.load;

import java.util.Optional;

/**
 * The operations of one load that have read nothing. A read of an absent key is cheap, so it would
 * make a gate or a comparison pass.
 */
public record Misses(long count, long operations) {
  static final Misses NONE = new Misses(0, 0);

  /** Of several copies of a benchmark, one may clean up a moment before the others end. */
  private static final double SHARE_MAX = 0.01;

  private static final String NO_KEY = " % of the operations found no key";
  private static final String ADVICE =
      "; leave out --no-preload, or stop what deletes keys that start with "
          + KeyNames.PREFIX
          + ", such as another run with --clean";

  /** Whether a warning is such a {@link #problem}. */
  static boolean isProblem(String warning) {
    return warning.contains(NO_KEY);
  }

  Misses since(Misses earlier) {
    return new Misses(count - earlier.count, operations - earlier.operations);
  }

  /** Why the load did not meet the keys that it describes. */
  Optional<String> problem() {
    return shortfall().map(what -> what + ADVICE);
  }

  /** The same without advice. */
  Optional<String> shortfall() {
    double share = (double) count / Math.max(1, operations);
    return share > SHARE_MAX ? Optional.of(Math.round(100 * share) + NO_KEY) : Optional.empty();
  }
}
