package io.flotilla.deploy.ctl.placement;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.ListingCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.ctl.maintenance.Releases;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.view.ClusterTables;
import io.flotilla.v1.NodesResponse;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The nodes that have registered. */
@Command(
    name = "nodes",
    header = "List the nodes, or forget or admit one.",
    description =
        "List the cluster's nodes and the groups that each of them hosts. If they run different releases, a column shows these.")
public final class NodesCommand extends ListingCommand {
  private NodesCommand(Shell shell) {
    super(shell);
  }

  /** Builds the command with its subcommands. */
  public static CommandLine line(Shell shell) {
    return new CommandLine(new NodesCommand(shell))
        .addSubcommand(new ForgetNodeCommand(shell))
        .addSubcommand(new AdmitNodeCommand(shell));
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    NodesResponse nodes = awaitController(client.admin().nodes());
    try (GrpcRpc rpc = openRpc()) {
      Releases releases = Releases.ask(new MonitorClient(rpc, MonitorClient.TIMEOUT), nodes);
      print(ClusterTables.nodes(nodes, releases.differ() ? releases.byNode() : Map.of()));
    }
    return Exit.DONE;
  }
}
