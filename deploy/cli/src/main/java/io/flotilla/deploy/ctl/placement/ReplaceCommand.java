package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.ReplacementMessage;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Moves one replica to another node. */
@Command(
    name = "replace",
    header = "Replace one node of a group with another.",
    description =
        "Move the replica of group GID from node OLD to node NEW. Group 0 is the"
            + " controller. The group keeps serving, and OLD is removed from it once NEW has"
            + " caught up.")
public final class ReplaceCommand extends WaitingCommand {
  @Parameters(index = "0", paramLabel = "GID")
  private int gid;

  @Parameters(index = "1", paramLabel = "OLD")
  private int from;

  @Parameters(index = "2", paramLabel = "NEW")
  private int to;

  public ReplaceCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    long version = versionOf(await(client.admin().replace(gid, from, to)));
    changedReplicas(client, version, "replicas replaced", () -> named(client, false).count());
    if (isWaiting()) {
      requireDone(client);
    }
    return Exit.DONE;
  }

  /** The replacement may have been cancelled, or aborted because the new node did not respond. */
  private void requireDone(FlotillaClient client) {
    Optional<ReplacementMessage> last =
        named(client, true).max(Comparator.comparingLong(ReplacementMessage::getId));
    if (last.filter(each -> !each.getReason().isEmpty()).isPresent()) {
      String group = gid == 0 ? "the controller" : "group " + gid;
      throw CommandFailure.of(
          Exit.NO, "%s stays on node %d: %s", group, from, last.get().getReason());
    }
  }

  private Stream<ReplacementMessage> named(FlotillaClient client, boolean isFinishedToo) {
    return await(client.admin().moves(isFinishedToo)).getReplacementsList().stream()
        .filter(each -> each.getGid() == gid && each.getFrom() == from && each.getTo() == to);
  }
}
