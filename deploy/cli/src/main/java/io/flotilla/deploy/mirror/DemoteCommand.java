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
    header = "Make a primary reject all writes.",
    description = {
      "Make a primary reject all writes, including after restarts. This also ends all"
          + " leases, but their keys stay until their expiry times.",
      "",
      "To undo this, run 'ctl promote --if-demoted'. To hand over to a standby, run 'ctl"
          + " switch-over'."
    })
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
