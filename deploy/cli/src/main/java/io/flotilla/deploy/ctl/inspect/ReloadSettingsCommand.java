package io.flotilla.deploy.ctl.inspect;

import io.flotilla.base.call.Caller;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.text.Printable;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.ListingCommand;
import io.flotilla.deploy.command.NestedCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.deploy.health.RestartCheck;
import io.flotilla.deploy.view.ReloadTable;
import io.flotilla.internal.v1.ReloadSettingsResponse;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Makes every server read its own file again. It asks the nodes, and needs no leader. */
@Command(
    name = "reload",
    header = "Apply changed settings without a restart.",
    description = {
      "Make every node read its own config file again, and list what has changed. A changed"
          + " setting that needs a restart is listed too, and keeps its value. 'flotilla config'"
          + " shows which settings can be reloaded.",
      "",
      "A node whose file has a mistake changes nothing. The exit code is 1 if a node has"
          + " refused its file, is unreachable, or runs a release that cannot reload."
    })
final class ReloadSettingsCommand extends ListingCommand {
  @Spec private CommandSpec spec = CommandSpec.create();

  ReloadSettingsCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected boolean isDiagnostic() {
    return false;
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    NestedCommand.refuseMisplacedOptions(spec);
    try (GrpcRpc rpc = openRpc()) {
      MonitorClient monitor = new MonitorClient(rpc, timeout().dividedBy(2));
      NodeReports reports = reports(monitor);
      Map<Integer, Caller.Result<ReloadSettingsResponse>> results =
          Await.end(monitor.reload(oneOfEachProcess(reports)));
      ReloadTable table = new ReloadTable();
      Map<Integer, String> silent = reports.addresses();
      results.forEach(
          (node, result) -> {
            Set<Integer> process = reports.processOf(node);
            result.response().ifPresent(table::reloaded);
            result.response().ifPresent(done -> done.getNodesList().forEach(silent::remove));
            result.failure().ifPresent(failure -> table.failed(process, failure));
            process.forEach(silent::remove);
          });
      silent.forEach(table::unreachable);
      print(table.rows());
      warnOfRest(reports, results.values());
      boolean isRefused = results.values().stream().anyMatch(each -> each.failure().isPresent());
      return isRefused || !silent.isEmpty() ? Exit.NO : Exit.DONE;
    }
  }

  private void warnOfRest(
      NodeReports reports, Collection<Caller.Result<ReloadSettingsResponse>> results) {
    Set<Integer> skipped = new TreeSet<>(reports.unasked());
    results.forEach(
        each -> each.response().ifPresent(done -> done.getNodesList().forEach(skipped::remove)));
    if (!skipped.isEmpty()) {
      shell().warn("the drained nodes " + skipped + " were not asked");
    }
    RestartCheck.problems(reports).forEach(fault -> shell().warn(Printable.of(fault.text())));
  }

  /** A process reloads all its nodes at once, so a second request would find nothing changed. */
  private static Map<Integer, String> oneOfEachProcess(NodeReports reports) {
    Map<Integer, String> addresses = reports.addresses();
    Map<Integer, String> asked = new TreeMap<>();
    for (Map.Entry<Integer, String> node : addresses.entrySet()) {
      if (reports.byNode().containsKey(node.getKey())
          && Collections.disjoint(reports.processOf(node.getKey()), asked.keySet())) {
        asked.put(node.getKey(), node.getValue());
      }
    }
    return asked;
  }
}
