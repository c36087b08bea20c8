package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Cancels an uncommitted move. */
@Command(
    name = "cancel",
    header = "Cancel the move of a shard.",
    description = "Cancel a move that is not committed; its shard stays where it is.")
public final class CancelCommand extends ClientCommand {
  @Parameters(paramLabel = "MOVE")
  private long move;

  public CancelCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    shell().out().println("map version " + await(client.admin().cancel(move)).getVersion());
    return Exit.DONE;
  }
}
