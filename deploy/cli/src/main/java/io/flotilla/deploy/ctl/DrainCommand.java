package io.flotilla.deploy.ctl;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Moves all replicas off a node. */
@Command(
    name = "drain",
    description =
        "Move every replica from NODE to other nodes, that of the controller too, and give it no"
            + " new ones. The first node of a process stands for all its nodes.")
final class DrainCommand extends WaitingCommand {
  @Option(names = "--undo", description = "Allow replicas on NODE again.")
  private boolean undo;

  @Parameters(paramLabel = "NODE")
  private int node;

  DrainCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    if (undo) {
      changedReplicas(
          client, await(client.admin().undrain(node)).getVersion(), "replicas moved", () -> 0);
    } else {
      changedReplicas(
          client,
          versionOf(await(client.admin().drain(node))),
          "replicas moved",
          () -> left(client));
    }
    return Exit.DONE;
  }

  private long left(FlotillaClient client) {
    return await(client.admin().nodes()).getNodesList().stream()
        .filter(each -> each.getNode().getNode() == node || each.getProcess() == node)
        .mapToLong(each -> each.getGroupsCount() + (each.getController() ? 1 : 0))
        .sum();
  }
}
