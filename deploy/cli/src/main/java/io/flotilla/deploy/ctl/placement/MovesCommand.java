package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.ListingCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.ClusterTables;
import io.flotilla.v1.MovesResponse;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Moves under way and done. */
@Command(
    name = "moves",
    header = "List shard moves or replica moves.",
    description =
        "List shard moves and their progress. With --replicas, list replica replacements instead.")
public final class MovesCommand extends ListingCommand {
  @Option(names = "--all", description = "Include recently finished moves.")
  private boolean all;

  @Option(names = "--replicas", description = "List replica replacements instead of shard moves.")
  private boolean replicas;

  public MovesCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    MovesResponse moves = await(client.admin().moves(all));
    print(replicas ? ClusterTables.replacements(moves) : ClusterTables.moves(moves));
    return Exit.DONE;
  }
}
