package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.AdminClient;
import io.flotilla.deploy.command.NestedCommand;
import io.flotilla.deploy.command.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Ends the wait of a machine that replaces a dead one. */
@Command(
    name = "admit",
    header = "Give a dead node's id to its replacement now.",
    description =
        "A machine with the id of a silent node, another data directory and other addresses"
            + " waits until that node has been silent for five minutes. Start the machine, and run"
            + " this command to end its wait. The replicas of the old node then count as lost.")
final class AdmitNodeCommand extends NestedCommand {
  @Parameters(paramLabel = "NODE")
  private int node;

  AdmitNodeCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected void change(AdminClient admin) {
    await(admin.admitNode(node));
    shell().out().println("the new node " + node + " is admitted");
  }
}
