package io.flotilla.deploy.data;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Counts the keys of a range. */
@Command(name = "count", description = "Count keys.")
public final class CountCommand extends DataCommand {
  @Mixin private RangeOptions keys = new RangeOptions();

  @Option(names = "--consistent", description = "Count from a consistent snapshot.")
  private boolean isConsistent;

  public CountCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    Range range = keys.range(shell());
    try (RangeSource source = RangeSource.open(client, range, isConsistent)) {
      long count = source.count(range);
      shell().out().println(count);
      if (count == 0) {
        keys.explainEmpty(shell());
      }
    }
    return Exit.DONE;
  }
}
