package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.AdminClient;
import io.flotilla.deploy.command.NestedCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.SetPlacementRequest;
import picocli.CommandLine.Command;

/** Turns automatic placement off. */
@Command(
    name = "disable",
    header = "Turn automatic placement off.",
    description = "Turn automatic placement off. Copies that are in progress continue.")
final class DisablePlacementCommand extends NestedCommand {
  DisablePlacementCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected void change(AdminClient admin) {
    await(admin.setPlacement(SetPlacementRequest.newBuilder().setEnabled(false).build()));
    shell().out().println("placement is off");
  }
}
