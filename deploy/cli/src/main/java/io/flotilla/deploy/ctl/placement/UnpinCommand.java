package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Includes a pinned shard in rebalancing again. */
@Command(
    name = "unpin",
    header = "Allow a pinned shard to move again.",
    description = "Allow a pinned SHARD to move again.")
public final class UnpinCommand extends ClientCommand {
  @Parameters(paramLabel = "SHARD", converter = ShardNumber.class)
  private int shard;

  public UnpinCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    shell().out().println("map version " + await(client.admin().unpin(shard)).getVersion());
    return Exit.DONE;
  }
}
