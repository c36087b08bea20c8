package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.JoinGroup;
import io.flotilla.v1.JoinRequest;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds a group. */
@Command(
    name = "join",
    header = "Create a group and move shards to it.",
    description =
        "Create group GID on the given nodes, and rebalance shards onto it. Separate the"
            + " nodes with spaces or commas.")
public final class JoinCommand extends WaitingCommand {
  @Option(names = "--no-rebalance", description = "Do not move any shards.")
  private boolean hold;

  @Parameters(index = "0", paramLabel = "GID")
  private int gid;

  @Parameters(index = "1..*", arity = "1..*", split = ",", paramLabel = "NODE")
  private List<Integer> nodes = new ArrayList<>();

  public JoinCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    JoinRequest request =
        JoinRequest.newBuilder()
            .addGroups(JoinGroup.newBuilder().setGid(gid).addAllNodes(nodes))
            .setHold(hold)
            .build();
    long version = versionOf(await(client.admin().join(request)));
    return changed(client, version, WaitingCommand::isSpread);
  }
}
