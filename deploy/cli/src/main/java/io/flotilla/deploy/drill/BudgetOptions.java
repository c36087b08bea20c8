package io.flotilla.deploy.drill;

import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Converters;
import io.flotilla.sim.plan.Budget;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that limit what a drill may cost its clients. */
final class BudgetOptions {
  @Option(
      names = "--max-pause",
      converter = Converters.Span.class,
      paramLabel = "TIME",
      description =
          "Fail if clients wait longer than this for a shard, counting failed requests too.")
  private Optional<Duration> maxPause = Optional.empty();

  @Option(
      names = "--max-failed",
      paramLabel = "N",
      description = "Fail if more than N requests fail or have an unknown outcome.")
  private Optional<Long> maxFailed = Optional.empty();

  @Option(
      names = "--max-p99",
      converter = Converters.Span.class,
      paramLabel = "TIME",
      description = "Fail if the p99 latency of acknowledged requests exceeds this.")
  private Optional<Duration> maxP99 = Optional.empty();

  Budget get(boolean aborts) {
    if (maxFailed.orElse(0L) < 0) {
      throw CommandFailure.usage("--max-failed must be 0 or more");
    }
    return new Budget(maxPause, maxFailed, maxP99, aborts);
  }
}
