package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.ChangeResponse;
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
  /** Part of the controller's rejection of an unknown id. */
  private static final String NOT_REGISTERED = " has never registered";

  private static final long POLL_MILLIS = 200;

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
    long version = versionOf(join(client, request));
    return changed(client, version, WaitingCommand::isSpread);
  }

  /** A node registers only some time after its start, or after {@code init}. */
  private ChangeResponse join(FlotillaClient client, JoinRequest request) {
    long startNanos = System.nanoTime();
    while (true) {
      try {
        return await(client.admin().join(request));
      } catch (FlotillaException failure) {
        if (failure.code() != FlotillaException.Code.INVALID_ARGUMENT
            || !FlotillaException.reasonOf(failure).contains(NOT_REGISTERED)
            || System.nanoTime() - startNanos > BalanceWait.ARRIVAL_NANOS) {
          throw failure;
        }
      }
      Await.pause(POLL_MILLIS);
    }
  }
}
