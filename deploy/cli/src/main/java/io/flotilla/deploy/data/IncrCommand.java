package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Converters;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds to a number. */
@Command(
    name = "incr",
    header = "Increment a counter.",
    description =
        "Add N to the decimal integer stored in KEY, and print the result. A missing key"
            + " counts as 0.")
public final class IncrCommand extends DataCommand {
  @Parameters(index = "0", paramLabel = "KEY")
  private String key = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "N",
      description = "Amount to add, which may be negative (default: 1).")
  private long delta = 1;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      converter = Converters.Span.class,
      description = "TTL to set if KEY is new.")
  private Optional<Duration> ttl = Optional.empty();

  public IncrCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    ByteString name = Arguments.key(key);
    long sum =
        await(
            ttl.isPresent()
                ? client.increment(name, delta, ttl.get())
                : client.increment(name, delta));
    shell().out().println(sum);
    return Exit.DONE;
  }
}
