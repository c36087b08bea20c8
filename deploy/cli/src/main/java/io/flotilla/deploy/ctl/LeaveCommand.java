package io.flotilla.deploy.ctl;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.LeaveRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes a group. */
@Command(
    name = "leave",
    header = "Move a group's shards away, and remove the group.",
    description = "Take group GID out of the cluster once its shards have moved away.")
final class LeaveCommand extends WaitingCommand {
  @Option(names = "--no-rebalance", description = "Leave the shards where they are.")
  private boolean hold;

  @Option(
      names = "--discard-all-data",
      description = "Even if it is the last group. All keys of the cluster are then lost.")
  private boolean discardsData;

  @Option(
      names = "--force",
      description =
          "Deprecated. Like --discard-all-data, it loses all keys if this is the last group.")
  private boolean force;

  @Parameters(paramLabel = "GID")
  private int gid;

  LeaveCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    if (force) {
      shell().warn("--force is deprecated; it discards all data if this is the last group");
    }
    LeaveRequest request =
        LeaveRequest.newBuilder()
            .addGids(gid)
            .setHold(hold)
            .setForce(discardsData || force)
            .build();
    long version = leave(client, request);
    // The group's nodes must run until it is out of the map: they still have to acknowledge moves.
    return changed(client, version, map -> hold || !map.groups().containsKey(gid));
  }

  /** The controller's refusal names the field of the request, which is not the flag to give. */
  private long leave(FlotillaClient client, LeaveRequest request) {
    try {
      return await(client.admin().leave(request)).getVersion();
    } catch (FlotillaException refused) {
      if (Reasons.of(refused).contains("force discards")) {
        throw CommandFailure.usage(
            "group %d is the last one, so all keys would be lost; join another group first, or give"
                + " --discard-all-data",
            gid);
      }
      throw refused;
    }
  }
}
