package io.flotilla.deploy.ctl.placement;

import io.flotilla.base.call.Caller;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.grpc.client.GrpcRpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.MapWatch;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.ctl.maintenance.StopCalls;
import io.flotilla.internal.v1.DescribeNodeResponse;
import io.flotilla.v1.NodeMessage;
import io.flotilla.v1.NodeStatus;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Moves all replicas off a node. */
@Command(
    name = "drain",
    header = "Move every replica away from a node.",
    description =
        "Move every replica from NODE to other nodes, that of the controller too, and give it no"
            + " new ones. The first node of a process stands for all its nodes. With --wait, it returns when NODE may be stopped for good.")
public final class DrainCommand extends WaitingCommand {
  private static final long POLL_MILLIS = 100;

  /** A node whose disk has failed deletes nothing, and its drain must end too. */
  private static final Duration DELETION_MAX = Duration.ofSeconds(60);

  @Option(names = "--undo", description = "Allow replicas on NODE again.")
  private boolean undo;

  @Parameters(paramLabel = "NODE")
  private int node;

  /** The node and its siblings, at the last poll. */
  private List<NodeStatus> drained = List.of();

  public DrainCommand(Shell shell) {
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
      if (isWaiting()) {
        awaitDeparture();
      }
    }
    return Exit.DONE;
  }

  private long left(FlotillaClient client) {
    drained =
        await(client.admin().nodes()).getNodesList().stream()
            .filter(each -> each.getNode().getNode() == node || each.getProcess() == node)
            .toList();
    return drained.stream()
        .mapToLong(each -> each.getGroupsCount() + (each.getController() ? 1 : 0))
        .sum();
  }

  /** Nothing needs a node that is down already. */
  private void awaitDeparture() {
    List<NodeStatus> running = drained.stream().filter(NodeStatus::getReachable).toList();
    try (GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, tls())) {
      running.forEach(each -> awaitDeletion(new StopCalls(rpc, timeout()), each.getNode()));
    }
    if (running.stream().anyMatch(NodeStatus::getLastKnown)) {
      Duration rest = Duration.ofNanos(MapWatch.REST_NANOS_MAX);
      shell()
          .say(
              "waiting %d s, because idle clients may know none of the remaining nodes yet; new clients need other endpoints",
              rest.toSeconds());
      Await.pause(rest.toMillis());
    }
  }

  /** A server refuses to start without a node whose directory still has replicas. */
  private void awaitDeletion(StopCalls stops, NodeMessage target) {
    long startNanos = System.nanoTime();
    while (true) {
      Caller.Result<DescribeNodeResponse> answer = Await.end(stops.describe(target.getClient()));
      if (answer.response().filter(found -> !found.getHasReplicas()).isPresent()) {
        return;
      }
      if (answer.failure().isPresent() || System.nanoTime() - startNanos > DELETION_MAX.toNanos()) {
        shell()
            .say(
                "warning: node %d may still have the files of its old replicas (%s)",
                target.getNode(),
                answer.failure().map(RpcFailure::message).orElse("check its disk"));
        return;
      }
      Await.pause(POLL_MILLIS);
    }
  }
}
