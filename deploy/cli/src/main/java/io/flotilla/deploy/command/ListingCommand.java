package io.flotilla.deploy.command;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.health.ClusterHealth;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.deploy.view.Table;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Option;

/** A command whose result is a table. */
public abstract class ListingCommand extends ClientCommand {
  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|json",
      description = "Output format (default: table).")
  private Table.Format format = Table.Format.TABLE;

  protected ListingCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected boolean isDiagnostic() {
    return true;
  }

  protected final boolean isJson() {
    return format == Table.Format.JSON;
  }

  /** The controller's answer. If there is none, the nodes that still run name the cause. */
  protected final <T> T awaitController(CompletableFuture<T> call) {
    try {
      return await(call);
    } catch (FlotillaException failure) {
      String causes = failure.code() == FlotillaException.Code.UNAVAILABLE ? causes() : "";
      if (causes.isEmpty()) {
        throw failure;
      }
      throw CommandFailure.of(Exit.UNAVAILABLE, "the controller does not respond: %s", causes);
    }
  }

  private String causes() {
    try (GrpcRpc rpc = openRpc()) {
      NodeReports reports =
          Await.end(new MonitorClient(rpc, MonitorClient.TIMEOUT).reports(endpoints()));
      return isInitialized(reports) ? new ClusterHealth(reports).summary() : "";
    }
  }

  /** The reports of all nodes that answer, of which at least one belongs to a cluster. */
  protected final NodeReports reports(MonitorClient monitor) {
    NodeReports reports = askReports(monitor);
    if (reports.byAddress().isEmpty()) {
      // The client names the cause, such as a refused certificate.
      try (FlotillaClient client = FlotillaClient.connect(config())) {
        await(client.withDeadline(MonitorClient.TIMEOUT).admin().status());
      }
      throw CommandFailure.of(
          Exit.UNAVAILABLE, "no node reports at %s", String.join(",", endpoints()));
    }
    if (!isInitialized(reports)) {
      throw CommandFailure.of(
          Exit.UNAVAILABLE,
          "no reachable node serves a cluster yet; node %d: %s",
          reports.byNode().firstKey(),
          reports.byNode().values().iterator().next().getNotReady());
    }
    return reports;
  }

  private static boolean isInitialized(NodeReports reports) {
    return reports.byAddress().values().stream().anyMatch(node -> !node.getCluster().isEmpty());
  }

  protected final void print(Table table) throws IOException {
    table.print(shell().out(), format);
  }
}
