package io.flotilla.deploy.ctl;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.deploy.health.StopCheck;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The question before each step of a rolling restart. It asks the nodes, and needs no leader. */
@Command(
    name = "may-stop",
    description =
        "Exit with 0 if every group keeps a majority of ready, caught-up voters without the process"
            + " of NODE, and with 1 if not. Changes nothing.")
final class MayStopCommand extends ClientCommand {
  private static final long PAUSE_MILLIS = 500;

  @Parameters(paramLabel = "NODE")
  private int node;

  @Option(names = "--wait", description = "Return when the answer is yes; there is no time limit.")
  private boolean wait;

  MayStopCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    try (GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, tls())) {
      MonitorClient monitor = new MonitorClient(rpc, timeout());
      String said = "";
      while (true) {
        String obstacle = obstacle(monitor, client);
        if (obstacle.isEmpty()) {
          shell().out().println("node " + node + " may stop");
          return Exit.DONE;
        }
        if (!wait) {
          throw CommandFailure.of(Exit.NO, "node %d must not stop: %s", node, obstacle);
        }
        if (!obstacle.equals(said)) {
          shell().say("still waiting: %s", obstacle);
          said = obstacle;
        }
      }
    }
  }

  private String obstacle(MonitorClient monitor, FlotillaClient client) {
    NodeReports earlier = reports(monitor);
    Await.pause(PAUSE_MILLIS);
    NodeReports now = earlier.byAddress().isEmpty() ? earlier : reports(monitor);
    if (now.byAddress().isEmpty()) {
      String silence = "no node answers at " + String.join(",", endpoints());
      if (!wait) {
        throw CommandFailure.of(Exit.UNAVAILABLE, "%s", silence);
      }
      return silence;
    }
    String obstacle = StopCheck.obstacle(node, earlier, now);
    if (obstacle.isEmpty() && !now.addresses().containsKey(node) && !isRegistered(client)) {
      throw CommandFailure.usage("there is no node %d; see 'ctl nodes'", node);
    }
    return obstacle;
  }

  /** Reports leave out drained nodes. A mistyped id must not get a yes. */
  private boolean isRegistered(FlotillaClient client) {
    return await(client.admin().nodes()).getNodesList().stream()
        .anyMatch(each -> each.getNode().getNode() == node);
  }

  private NodeReports reports(MonitorClient monitor) {
    NodeReports reports = Await.end(monitor.reports(endpoints()));
    if (reports.byAddress().isEmpty() && monitor.denial().isPresent()) {
      throw FlotillaException.denied(monitor.denial().orElseThrow());
    }
    return reports;
  }
}
