package io.flotilla.deploy.ctl.maintenance;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.ListingCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.WaitOption;
import io.flotilla.deploy.view.Table;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Makes every node free the space of dead data now. */
@Command(
    name = "compact",
    header = "Reclaim the disk space of deleted data now.",
    description = {
      "Make every node reclaim the space of deleted, overwritten and expired data now,"
          + " including its log. Nodes also do this automatically.",
      "",
      "The exit code is 1 if compaction failed on a node. Otherwise it is 3 if a node could"
          + " not be reached."
    })
public final class CompactCommand extends ListingCommand {
  @Mixin private WaitOption wait = new WaitOption();

  public CompactCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected boolean isDiagnostic() {
    return false;
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    try (GrpcRpc rpc = openRpc()) {
      List<NodeCompaction> nodes =
          await(client.admin().nodes()).getNodesList().stream()
              .map(node -> new NodeCompaction(node.getNode()))
              .toList();
      ask(rpc, nodes);
      wait.until(() -> ask(rpc, nodes.stream().filter(NodeCompaction::isRunning).toList()));
      return report(nodes);
    }
  }

  /** Returns whether none of {@code nodes} is still at work. */
  private boolean ask(Rpc rpc, List<NodeCompaction> nodes) {
    List<CompletableFuture<Void>> answers =
        nodes.stream().map(node -> node.ask(rpc, timeout())).toList();
    answers.forEach(Await::end);
    return nodes.stream().noneMatch(NodeCompaction::isRunning);
  }

  private int report(List<NodeCompaction> nodes) throws IOException {
    Table table = new Table("node", "client", "state", "why");
    nodes.forEach(node -> node.addTo(table));
    print(table);
    List<NodeCompaction> troubled = nodes.stream().filter(NodeCompaction::isTroubled).toList();
    if (troubled.isEmpty()) {
      return Exit.DONE;
    }
    throw CommandFailure.of(
        troubled.stream().anyMatch(NodeCompaction::hasFailed) ? Exit.NO : Exit.UNAVAILABLE,
        "%s",
        String.join("; ", troubled.stream().map(NodeCompaction::trouble).toList()));
  }
}
