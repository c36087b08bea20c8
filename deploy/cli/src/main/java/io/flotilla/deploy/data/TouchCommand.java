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
    header = "Give a key a new lifetime.",
    description = "Give KEY a new lifetime and version; exit code 1 if it is absent.")
public final class TouchCommand extends DataCommand {
  @Parameters(paramLabel = "KEY")
  private String key = "";

  @Mixin private LifetimeOptions lifetime = new LifetimeOptions();

  @Option(names = "--forever", description = "Do not remove KEY.")
  private boolean isForever;

  @Option(
      names = "--if-version",
      paramLabel = "V",
      description = "Only if KEY has version V; exit code 1 if not.")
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
