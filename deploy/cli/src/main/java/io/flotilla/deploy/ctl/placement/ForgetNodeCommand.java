package io.flotilla.deploy.ctl.placement;

import io.flotilla.base.call.Caller;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.client.AdminClient;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.NestedCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.ctl.maintenance.StopCalls;
import io.flotilla.internal.v1.DescribeNodeResponse;
import io.flotilla.v1.NodeStatus;
import io.flotilla.v1.NodesResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Removes a node that is gone for good. */
@Command(
    name = "forget",
    header = "Remove a stopped node from the cluster.",
    description =
        "Remove NODE, which is stopped and has no replicas. If it starts again, it is a new node.")
final class ForgetNodeCommand extends NestedCommand {
  @Parameters(paramLabel = "NODE")
  private int node;

  ForgetNodeCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected void change(AdminClient admin) {
    await(admin.forgetNode(node));
    shell().out().println("node " + node + " is forgotten");
    // The node is forgotten, also if this question fails.
    warnOfConfigurations(
        await(admin.nodes().exceptionally(failure -> NodesResponse.getDefaultInstance()))
            .getNodesList());
  }

  /** A node with an empty disk finds the cluster only through its setting {@code controllers}. */
  private void warnOfConfigurations(List<NodeStatus> nodes) {
    Map<Integer, CompletableFuture<Caller.Result<DescribeNodeResponse>>> answers = new TreeMap<>();
    try (GrpcRpc rpc = openRpc()) {
      StopCalls stops = new StopCalls(rpc, timeout());
      nodes.stream()
          .filter(NodeStatus::getReachable)
          .map(NodeStatus::getNode)
          .forEach(each -> answers.put(each.getNode(), stops.describe(each.getClient())));
      answers.values().removeIf(answer -> !namesTheNode(Await.end(answer)));
    }
    if (!answers.isEmpty()) {
      shell()
          .say(
              "warning: nodes %s were started with node %d in 'controllers'; in their files, set that to %s",
              answers.keySet(),
              node,
              nodes.stream()
                  .filter(NodeStatus::getController)
                  .map(each -> each.getNode().getNode() + "=" + each.getNode().getClient())
                  .toList());
    }
  }

  private boolean namesTheNode(Caller.Result<DescribeNodeResponse> answer) {
    return answer.response().filter(found -> found.getControllersList().contains(node)).isPresent();
  }
}
