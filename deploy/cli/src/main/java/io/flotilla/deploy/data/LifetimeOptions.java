package io.flotilla.deploy.data;

import io.flotilla.client.PutOptions;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Converters;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that give a key a lifetime. */
final class LifetimeOptions {
  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      converter = Converters.Span.class,
      description = "Expire KEY after TIME, such as 90s or 24h.")
  private Optional<Duration> ttl = Optional.empty();

  @Option(
      names = "--lease",
      paramLabel = "LEASE",
      description = "Attach KEY to this lease from 'lease grant'.")
  private Optional<String> lease = Optional.empty();

  /** Empty if neither option was given. */
  Optional<PutOptions> given() {
    if (ttl.isPresent() && lease.isPresent()) {
      throw CommandFailure.usage("a key has --ttl or --lease, not both");
    }
    return ttl.map(PutOptions::ttl).or(() -> lease.map(LeaseCommand::parse).map(PutOptions::lease));
  }
}
