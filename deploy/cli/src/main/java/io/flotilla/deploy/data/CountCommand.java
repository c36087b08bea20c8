package io.flotilla.deploy.data;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Counts the keys of a range. */
@Command(name = "count", description = "Print the number of keys.")
public final class CountCommand extends ClientCommand {
  @Mixin private RangeOptions keys = new RangeOptions();

  @Option(names = "--consistent", description = "Count the keys as they were at one moment.")
  private boolean isConsistent;

  public CountCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    try (RangeSource source = RangeSource.open(client, keys.range(), isConsistent)) {
      shell().out().println(source.count(keys.range()));
    }
    return Exit.DONE;
  }
}
