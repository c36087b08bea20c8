package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.LeaveRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes a group. */
@Command(
    name = "leave",
    header = "Move a group's shards away and remove the group.",
    description = "Move all shards off group GID, and then remove the group from the cluster.")
public final class LeaveCommand extends WaitingCommand {
  @Option(names = "--no-rebalance", description = "Do not move any shards.")
  private boolean hold;

  @Option(
      names = "--discard-all-data",
      description = "Allow removing the last group, which deletes all keys in the cluster.")
  private boolean discardsData;

  @Parameters(paramLabel = "GID")
  private int gid;

  public LeaveCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    LeaveRequest request =
        LeaveRequest.newBuilder().addGids(gid).setHold(hold).setForce(discardsData).build();
    long version = await(client.admin().leave(request)).getVersion();
    // The group's nodes must run until it is out of the map: they still have to acknowledge moves.
    return changed(client, version, map -> hold || !map.groups().containsKey(gid));
  }
}
