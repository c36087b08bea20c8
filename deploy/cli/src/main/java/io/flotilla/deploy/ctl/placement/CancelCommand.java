package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.ChangeResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Cancels an uncommitted move. */
@Command(
    name = "cancel",
    header = "Cancel a shard move or replica move.",
    description =
        "Cancel a move that has not committed yet. The shard or replica stays where it is.")
public final class CancelCommand extends ClientCommand {
  @Parameters(paramLabel = "MOVE")
  private long move;

  public CancelCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    ChangeResponse change = await(client.admin().cancel(move));
    change.getWarningsList().forEach(line -> shell().say("warning: %s", line));
    shell().out().println("map version " + change.getVersion());
    return Exit.DONE;
  }
}
