package io.flotilla.deploy.data;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.PutOptions;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Shell;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Replaces the lifetime of a key. */
@Command(
    name = "touch",
    header = "Change a key's TTL or lease.",
    description =
        "Set a new TTL or lease on KEY, or remove its expiry. The key gets a new version."
            + " The exit code is 1 if it does not exist.")
public final class TouchCommand extends DataCommand {
  @Parameters(paramLabel = "KEY")
  private String key = "";

  @Mixin private LifetimeOptions lifetime = new LifetimeOptions();

  @Option(names = "--forever", description = "Remove the expiry.")
  private boolean isForever;

  @Option(
      names = "--if-version",
      paramLabel = "V",
      description = "Change KEY only if it has version V; otherwise exit with 1.")
  private Optional<Long> version = Optional.empty();

  @Mixin private WriteOutput output = new WriteOutput();

  public TouchCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    if (lifetime.given().isPresent() == isForever) {
      throw CommandFailure.usage("touch needs one of --ttl, --lease and --forever");
    }
    PutOptions options = lifetime.given().orElse(PutOptions.forever());
    return output.report(
        await(client.touch(Arguments.key(key), version.map(options::ifVersion).orElse(options))),
        shell());
  }
}
