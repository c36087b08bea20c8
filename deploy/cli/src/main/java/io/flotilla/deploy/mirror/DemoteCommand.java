package io.flotilla.deploy.mirror;

import io.flotilla.client.FlotillaClient;
import io.flotilla.copies.mirror.Demotion;
import io.flotilla.deploy.backup.ShellSeams;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import picocli.CommandLine.Command;

/** Closes a primary to all writers. */
@Command(
    name = "demote",
    header = "Make a primary refuse all writes.",
    description =
        "Make a primary refuse all writes, also after restarts. Its leases end, and their keys stay until their deadlines."
            + " ctl promote --if-demoted undoes it, and ctl switch-over hands over to a standby.")
public final class DemoteCommand extends ClientCommand {
  public DemoteCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    StandbyRun.toEnd("demotion", "ctl demote", () -> Demotion.run(client, new ShellSeams(shell())));
    shell().say("the cluster is demoted, and takes no writes until ctl promote --if-demoted");
    return Exit.DONE;
  }
}
