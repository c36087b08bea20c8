package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.TransferLeaderResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Transfers the leadership of one group. */
@Command(
    name = "transfer-leader",
    header = "Make a node the leader of a group.",
    description = {
      "Transfer the leadership of group GID to NODE. Group 0 is the controller.",
      "",
      "NODE stays the leader until it fails or becomes slow, another node is chosen, or a"
          + " preferred leader zone is healthy."
    })
public final class TransferLeaderCommand extends ClientCommand {
  @Parameters(index = "0", paramLabel = "GID")
  private int gid;

  @Parameters(index = "1", paramLabel = "NODE")
  private int node;

  public TransferLeaderCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    if (gid < 0) {
      throw CommandFailure.usage("there is no group %d", gid);
    }
    if (node < 1) {
      throw CommandFailure.usage("there is no node %d; ids begin at 1", node);
    }
    TransferLeaderResponse response = await(client.admin().transferLeader(gid, node));
    response.getWarningsList().forEach(line -> shell().say("warning: %s", line));
    int leader = response.getLeader();
    shell().out().println("node " + leader + " leads group " + gid);
    return leader == node ? Exit.DONE : Exit.NO;
  }
}
