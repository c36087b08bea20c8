package io.flotilla.deploy.ctl.inspect;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.ListingCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.config.Keys;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.deploy.health.SettingsComparison;
import io.flotilla.deploy.view.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The settings with which the nodes run. It asks the nodes, and needs no leader. */
@Command(
    name = "settings",
    header = "Show the nodes' settings, or reload them.",
    description = {
      "List the effective value of each setting, and the nodes that have it.",
      "",
      "A mismatch is a difference in a setting that should be the same on all nodes."
          + " Mismatches are listed first, and make the exit code 1."
    })
public final class SettingsCommand extends ListingCommand {
  private SettingsCommand(Shell shell) {
    super(shell);
  }

  /** Builds the command with its subcommand. */
  public static CommandLine line(Shell shell) {
    return new CommandLine(new SettingsCommand(shell))
        .addSubcommand(new ReloadSettingsCommand(shell));
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    SettingsComparison settings = askNodes();
    List<Keys> keys = new ArrayList<>(List.of(Keys.values()));
    // The profile shows in heartbeat and election.
    keys.remove(Keys.PROFILE);
    keys.sort(Comparator.comparing(key -> !settings.isMismatch(key)));
    Table table = new Table("setting", "nodes", "mismatch", "value");
    for (Keys key : keys) {
      boolean isMismatch = settings.isMismatch(key);
      settings
          .nodesByValue(key)
          .forEach((value, nodes) -> table.row(key.path(), nodes, isMismatch, value));
    }
    print(table);
    return keys.stream().anyMatch(settings::isMismatch) ? Exit.NO : Exit.DONE;
  }

  private SettingsComparison askNodes() {
    try (GrpcRpc rpc = openRpc()) {
      MonitorClient monitor = new MonitorClient(rpc, timeout().dividedBy(2));
      NodeReports reports = reports(monitor);
      SettingsComparison settings = new SettingsComparison(Await.end(monitor.settings(reports)));
      reports.addresses().keySet().stream()
          .filter(node -> !settings.byNode().containsKey(node))
          .forEach(node -> shell().warn("node " + node + " does not respond, and is left out"));
      return settings;
    }
  }
}
