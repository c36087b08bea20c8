package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Excludes a shard from rebalancing. */
@Command(
    name = "pin",
    header = "Exclude a shard from rebalancing.",
    description = "Exclude SHARD from rebalancing.")
public final class PinCommand extends ClientCommand {
  @Parameters(paramLabel = "SHARD", converter = ShardNumber.class)
  private int shard;

  public PinCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    shell().out().println("map version " + await(client.admin().pin(shard)).getVersion());
    return Exit.DONE;
  }
}
