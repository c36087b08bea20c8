package io.flotilla.deploy.ctl.inspect;

import static java.util.stream.Collectors.joining;

import io.flotilla.base.text.Plural;
import io.flotilla.base.text.Printable;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.ListingCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.JsonText;
import io.flotilla.deploy.view.PlacementText;
import io.flotilla.deploy.view.ReservedStatus;
import io.flotilla.deploy.view.SiteStatus;
import io.flotilla.deploy.view.StatusJson;
import io.flotilla.deploy.view.Table;
import io.flotilla.v1.DownLink;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.HotShard;
import io.flotilla.v1.SilentNode;
import io.flotilla.v1.StatusResponse;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.Command;

/** The cluster at a glance. */
@Command(
    name = "status",
    header = "Show each group's leader and log positions.",
    description =
        "Show the cluster id, the controller's leader, and the leader and log positions of"
            + " each group.")
public final class StatusCommand extends ListingCommand {
  public StatusCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    StatusResponse status = awaitController(client.admin().status());
    Optional<ReservedStatus> reserved = await(ReservedStatus.ask(client, status));
    if (isJson()) {
      JsonText.print(shell().out(), json -> StatusJson.write(json, status, reserved));
      return Exit.DONE;
    }
    shell()
        .print(
            "cluster %s, controller on nodes %s, led by node %d, map version %d, %s under way",
            Printable.of(status.getCluster()),
            status.getControllersList().stream().map(String::valueOf).collect(joining(",")),
            status.getControllerLeader(),
            status.getMapVersion(),
            Plural.of(status.getLiveMoves(), "move"));
    PlacementText.leaderZones(status.getLeaderZonesList()).ifPresent(shell().out()::println);
    reserved.ifPresent(found -> shell().out().println(found.line()));
    SiteStatus.of(status.getSitesList(), reserved, Instant.now())
        .forEach(site -> shell().out().println(site.line()));
    print(
        Table.of(status.getGroupsList())
            .column("group", GroupStatusMessage::getGid)
            .column("leader", GroupStatusMessage::getLeader)
            .column("term", GroupStatusMessage::getTerm)
            .column("commit", GroupStatusMessage::getCommitIndex)
            .column("applied", GroupStatusMessage::getAppliedIndex)
            .column("shards", GroupStatusMessage::getShards)
            .column("ops_min", GroupStatusMessage::getOperations)
            .column("bytes", GroupStatusMessage::getBytes)
            .column("nodes", GroupStatusMessage::getNodesList));
    printWarnings(status);
    shell().out().flush();
    status.getWarningsList().forEach(line -> shell().say("warning: %s", line));
    return Exit.DONE;
  }

  private static String repairOf(SilentNode node) {
    if (!node.hasRepairInSeconds()) {
      return "its replicas cannot be rebuilt now, see 'ctl placement'";
    }
    return node.getRepairInSeconds() == 0
        ? "its replicas are being rebuilt"
        : "the repair of its replicas begins in " + time(node.getRepairInSeconds());
  }

  private static String time(long seconds) {
    return seconds < 120 ? seconds + " s" : seconds / 60 + " min";
  }

  private void printWarnings(StatusResponse status) {
    for (SilentNode node : status.getSilentNodesList()) {
      shell()
          .print(
              "node %d has not responded for %s; %s",
              node.getNode(), time(node.getSilentSeconds()), repairOf(node));
    }
    for (DownLink link : status.getLinksDownList()) {
      shell().print("the link from node %d to node %d is DOWN", link.getFrom(), link.getTo());
    }
    for (HotShard hot : status.getHotShardsList()) {
      shell()
          .print(
              "shard %d of group %d is hot: %d operations in the last minute, %d bytes",
              hot.getShard(), hot.getGid(), hot.getOperations(), hot.getBytes());
    }
    for (GroupStatusMessage group : status.getGroupsList()) {
      if (group.getDivergedCount() > 0) {
        shell()
            .print(
                "group %d: REPLICAS DIFFER, on nodes %s; see the log of these nodes",
                group.getGid(), group.getDivergedList());
      }
    }
  }
}
